using System.Text;
using System.Text.Json;
using Holdfast.Agent.Logins;
using Holdfast.Cluster;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Looks;

/// <summary>Runs the two commands that the agent uses as a user would: <c>dump</c> and <c>recovery discard</c>. Everything else is a helper.</summary>
internal static class OwnCommand
{
    /// <summary>How long a command may take whose answer somebody waits for.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>Runs one.</summary>
    /// <param name="logins">The logins for the servers of the vaults that it names.</param>
    /// <returns>What it printed.</returns>
    /// <exception cref="HoldfastException">What the command says, or codes <c>look.timeout</c>, <c>look.failed</c>.</exception>
    public static async Task<string> RunAsync(IReadOnlyList<string> arguments, VaultLogins logins, TimeProvider time, CancellationToken cancellationToken)
    {
        var options = new RunOptions { TimeLimit = Limit, Time = time };
        try
        {
            var result = await ExecuteAsync(arguments, logins, cache: null, options, cancellationToken);
            return result.ExitCode == 0 ? result.Output : throw ProblemOf(result.Errors, result.ExitCode);
        }
        catch (TimeoutException)
        {
            throw TimedOut();
        }
    }

    /// <summary>Runs one whose output is a file, and passes that on as it comes, however long it takes.</summary>
    /// <param name="logins">The logins for the servers of the vaults that it names.</param>
    /// <param name="cache">The helpers' cache directory. Without it, a large vault's whole index is read.</param>
    /// <param name="begin">Called once there is something to pass on, or the file is known to be empty; where it goes.</param>
    /// <exception cref="HoldfastException">What the command says.</exception>
    /// <exception cref="IOException">It failed after it had begun: what was passed on is not the whole.</exception>
    public static async Task PassAsync(
        IReadOnlyList<string> arguments, VaultLogins logins, string? cache, Func<Stream> begin,
        CancellationToken cancellationToken)
    {
        var hasBegun = false;
        var result = await ExecuteAsync(arguments, logins, cache, new() { ReadOutput = CopyAsync }, cancellationToken);
        // A download cannot both arrive and fail, and what a repair has left may be the only copy.
        if (result.ExitCode != 0
            && ProblemOf(result.Errors, result.ExitCode) is { Code: not "restore.snapshot-repaired" } problem)
            throw hasBegun ? new IOException($"The command exited with code {result.ExitCode}: {result.Errors}")
                : problem;
        if (!hasBegun) await begin().WriteAsync(ReadOnlyMemory<byte>.Empty, cancellationToken);

        async Task CopyAsync(Stream from, CancellationToken token)
        {
            var first = new byte[64 << 10];
            var read = await from.ReadAsync(first, token);
            if (read == 0) return;
            hasBegun = true;
            var to = begin();
            await to.WriteAsync(first.AsMemory(0, read), token);
            await from.CopyToAsync(to, token);
        }
    }

    public static HoldfastException TimedOut() => new HoldfastException(
        ErrorKind.Unavailable,
        "look.timeout",
        $"The command took longer than {Limit.TotalMinutes:0} minutes.",
        "Try again, or run the command directly on the node.");

    public static HoldfastException Failed(int exitCode, string text) => new HoldfastException(ErrorKind.Unavailable, "look.failed", $"The command exited with code {exitCode}: {text.Trim()}", "Run the command directly on the node.");

    private static async Task<ProcessResult> ExecuteAsync(
        IReadOnlyList<string> arguments, VaultLogins logins, string? cache, RunOptions options,
        CancellationToken cancellationToken)
    {
        var known = await logins.FindAsync([.. VaultPlace.AmongArguments(arguments), .. SealedPassword.AmongArguments(arguments)], cancellationToken);
        var variables = LoginInput.EnvironmentFor(known);
        if (cache is not null) variables["XDG_CACHE_HOME"] = cache;
        ProcessSpec spec = new(Environment.ProcessPath!, arguments) { WorkingDirectory = "/", Environment = variables };
        return await ProcessRunner.RunAsync(spec, options with { Input = Encoding.UTF8.GetBytes(LoginInput.LineFor(known)) }, cancellationToken);
    }

    // With --json a command tells its error as the node API would.
    private static HoldfastException ProblemOf(string text, int exitCode)
    {
        try
        {
            if (text.Split('\n', StringSplitOptions.RemoveEmptyEntries) is [.., var last] && JsonSerializer.Deserialize(last, ApiJson.Default.ApiProblem) is { Code: not null } problem)
                return ApiProblems.ToException(problem);
        }
        catch (JsonException)
        {
        }

        return Failed(exitCode, text);
    }
}
