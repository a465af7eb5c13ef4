using System.ComponentModel;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Protection.Databases;

/// <summary>A database's own programs, run as the owner of its files: so that its usual rules for local connections hold, and because a server refuses to run as root.</summary>
internal static class DatabaseProgram
{
    /// <summary>Runs a program to its end and returns what it printed.</summary>
    /// <exception cref="HoldfastException"><c>tool.missing</c>, or the code given with its last words.</exception>
    public static async Task<string> RunAsync(DatabaseSite site, string program, IEnumerable<string> arguments, string failureCode, CancellationToken cancellationToken)
    {
        var (exit, output, error) = await TryAsync(site, program, arguments, cancellationToken);
        return exit == 0 ? output : throw new HoldfastException(ErrorKind.Unavailable, failureCode, $"'{Path.GetFileName(program)}' exited with {exit}: {LastLines(error, output)}");
    }

    /// <summary>Runs a program to its end.</summary>
    /// <param name="readOutput">Consumes its output, which is otherwise returned.</param>
    /// <exception cref="HoldfastException"><c>tool.missing</c></exception>
    public static async Task<ProcessResult> TryAsync(DatabaseSite site, string program, IEnumerable<string> arguments, CancellationToken cancellationToken, Func<Stream, CancellationToken, Task>? readOutput = null)
    {
        var spec = site.SpecOf(program, arguments);
        try
        {
            return await ProcessRunner.RunAsync(spec, new() { ReadOutput = readOutput }, cancellationToken);
        }
        catch (Win32Exception missing) when (missing.NativeErrorCode is Errno.NoSuchFile or Errno.AccessDenied)
        {
            throw Missing(spec.FileName, missing);
        }
    }

    /// <summary>Runs a program whose output becomes a file, written by this process: the folder need not be open to the program's user. On failure there is no file.</summary>
    /// <exception cref="HoldfastException"><c>file.exists</c>, <c>tool.missing</c>, or the code given with its last words.</exception>
    public static async Task WriteAsync(DatabaseSite site, string program, IEnumerable<string> arguments, string output, string failureCode, CancellationToken cancellationToken)
    {
        if (File.Exists(output) || Directory.Exists(output)) throw DatabaseErrors.FileExists(output);
        await using var file = new FileStream(output, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite });
        try
        {
            var (exit, _, error) = await TryAsync(site, program, arguments, cancellationToken, (stream, token) => stream.CopyToAsync(file, token));
            if (exit != 0) throw new HoldfastException(ErrorKind.Conflict, failureCode, $"'{Path.GetFileName(program)}' exited with {exit}: {LastLines(error)}", "Check that the database and tables had these names at the recovery target.");
            file.Flush(flushToDisk: true);
        }
        catch
        {
            File.Delete(output); // Half of it would look like the whole.
            throw;
        }
    }

    /// <summary>Runs a program on the input that a function writes. Its output is discarded.</summary>
    /// <exception cref="HoldfastException"><c>tool.missing</c></exception>
    public static async Task<(int ExitCode, string Error)> FeedAsync(
        DatabaseSite site, string program, IEnumerable<string> arguments, Func<Stream, Task> write,
        CancellationToken cancellationToken)
    {
        using var process = Start(site, program, arguments);
        var error = process.StandardError.ReadToEndAsync(cancellationToken);
        var output = process.StandardOutput.BaseStream.CopyToAsync(Stream.Null, cancellationToken);
        try
        {
            await using var input = process.StandardInput.BaseStream;
            Pipes.Enlarge(input);
            await write(input);
        }
        catch (IOException)
        {
            // A program that has failed explains the broken pipe. One that has not must not pass for complete.
            await process.WaitForExitAsync(cancellationToken);
            if (process.ExitCode == 0) throw;
        }

        await Task.WhenAll(process.WaitForExitAsync(cancellationToken), output);
        return (process.ExitCode, LastLines(await error));
    }

    /// <summary>Starts a program whose pipes the caller drives.</summary>
    /// <exception cref="HoldfastException"><c>tool.missing</c></exception>
    public static ChildProcess Start(DatabaseSite site, string program, IEnumerable<string> arguments)
    {
        var spec = site.SpecOf(program, arguments);
        try
        {
            return ChildProcess.Start(spec);
        }
        catch (Win32Exception missing) when (missing.NativeErrorCode is Errno.NoSuchFile or Errno.AccessDenied)
        {
            throw Missing(spec.FileName, missing);
        }
    }

    /// <summary>The last lines of what a program said, on one.</summary>
    public static string LastLines(params string[] texts) =>
        texts.Select(text => string.Join(" / ", text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).TakeLast(3))).FirstOrDefault(text => text.Length > 0) ?? "no output";

    public static HoldfastException Missing(string program, Win32Exception cause) =>
        new(ErrorKind.Unavailable, "tool.missing", $"'{program}' cannot be run: {cause.Message}", $"{DebianPackages.InstallHint(program)}, or set its directory with --programs.", cause);
}
