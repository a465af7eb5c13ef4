namespace Holdfast.Linux.Processes;

/// <summary>The result of a program that has exited.</summary>
/// <param name="ExitCode">The exit code; 128 plus the signal number if a signal ended it.</param>
/// <param name="Output">All of standard output; empty if <see cref="RunOptions.ReadOutput"/> consumed it.</param>
/// <param name="Errors">The end of standard error, as <see cref="OutputTail"/> keeps it.</param>
public sealed record ProcessResult(int ExitCode, string Output, string Errors);
