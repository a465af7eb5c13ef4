using Holdfast.Contracts.Nodes;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: command</c> runs a program.</summary>
public sealed record CommandJob(IReadOnlyList<string> Command) : JobOptions, IWritableJob
{
    /// <summary>The product's own program, which the worker finds wherever it is installed.</summary>
    public const string OwnProgram = "holdfast";

    /// <summary>What says to a program that it is a job's, and which try of the run it is.</summary>
    public const string AttemptVariable = "HOLDFAST_ATTEMPT";

    public static JobKind<CommandJob> Kind { get; } =
        new("command", [List("command", "The program of a command job and its arguments.")], Read);

    public override IEnumerable<string> Servers() =>
        Command is [OwnProgram, ..] ? VaultPlace.AmongArguments(Command.Skip(1)) : [];

    public override IEnumerable<string> SealedPasswords() =>
        Command is [OwnProgram, ..] ? SealedPassword.AmongArguments(Command.Skip(1)) : [];

    public JobOptionsWriter Write() => new JobOptionsWriter(Kind).Add("command", Command);

    private static CommandJob Read(JobOptionsReader reader)
    {
        reader.Require("command", "a command job needs the program and its arguments");
        return new(reader.List("command"));
    }
}
