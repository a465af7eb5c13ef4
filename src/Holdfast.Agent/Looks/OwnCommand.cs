using System.Text;
using System.Text.Json;
using Holdfast.Agent.Logins;
using Holdfast.Cluster;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Looks;

/// <summary>Runs the product's own commands, each a process for its time: the agent itself never touches data.</summary>
internal static class OwnCommand
{
    /// <summary>How much a command may answer, in bytes; a folder with more files than that has to be looked at on the node.</summary>
    public const int LongestAnswer = 32 << 20;

    /// <summary>How long a command may take whose answer somebody waits for.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>Runs one.</summary>
    /// <param name="logins">The logins for the servers of the vaults that it names.</param>
    /// <param name="input">What it reads on its standard input, such as a password; null for nothing.</param>
    /// <returns>What it printed, JSON or JSON lines; and what it said on standard error.</returns>
    /// <exception cref="HoldfastException">What the command says, or codes <c>look.too-long</c>, <c>look.timeout</c>, <c>look.failed</c>.</exception>
    public static async Task<(byte[] Answer, string Warnings)> RunAsync(IReadOnlyList<string> arguments, VaultLogins logins, TimeProvider time, CancellationToken cancellationToken, string? input = null)
    {
        byte[] answer = [];
        var options = new RunOptions { ReadOutput = async (output, token) => answer = await ReadAsync(output, token), TimeLimit = Limit, Time = time };
        try
        {
            var result = await ExecuteAsync(arguments, logins, input, options, cancellationToken);
            return result.ExitCode == 0 ? (answer, result.Errors) : throw ProblemOf(result.Errors, result.ExitCode);
        }
        catch (TimeoutException)
        {
            throw TimedOut();
        }
    }

    /// <summary>Runs one whose output is a file, and passes that on as it comes, however long it takes.</summary>
    /// <param name="logins">The logins for the servers of the vaults that it names.</param>
    /// <param name="begin">Called once there is something to pass on, or the file is known to be empty; where it goes.</param>
    /// <exception cref="HoldfastException">What the command says.</exception>
    /// <exception cref="IOException">It failed after it had begun: what was passed on is not the whole.</exception>
    public static async Task PassAsync(IReadOnlyList<string> arguments, VaultLogins logins, Func<Stream> begin, CancellationToken cancellationToken)
    {
        var hasBegun = false;
        var result = await ExecuteAsync(arguments, logins, input: null, new() { ReadOutput = CopyAsync }, cancellationToken);
        if (result.ExitCode != 0) throw hasBegun ? new IOException($"The command exited with code {result.ExitCode}: {result.Errors}") : ProblemOf(result.Errors, result.ExitCode);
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

    public static HoldfastException TimedOut() => new HoldfastException(ErrorKind.Unavailable, "look.timeout", $"The command took longer than {Limit.TotalMinutes:0} minutes.", "Run the command directly on the node.");

    public static HoldfastException Failed(int exitCode, string text) => new HoldfastException(ErrorKind.Unavailable, "look.failed", $"The command exited with code {exitCode}: {text.Trim()}", "Run the command directly on the node.");

    private static async Task<ProcessResult> ExecuteAsync(IReadOnlyList<string> arguments, VaultLogins logins, string? input, RunOptions options, CancellationToken cancellationToken)
    {
        var known = await logins.FindAsync([.. VaultPlace.AmongArguments(arguments), .. SealedPassword.AmongArguments(arguments)], cancellationToken);
        var spec = new ProcessSpec(Environment.ProcessPath!, arguments) { WorkingDirectory = "/", Environment = LoginInput.EnvironmentFor(known) };
        return await ProcessRunner.RunAsync(spec, options with { Input = Encoding.UTF8.GetBytes(LoginInput.LineFor(known) + input) }, cancellationToken);
    }

    private static async Task<byte[]> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        using var answer = new MemoryStream();
        var buffer = new byte[64 << 10];
        while (await stream.ReadAsync(buffer, cancellationToken) is > 0 and var read)
        {
            if (answer.Length + read > LongestAnswer) throw new HoldfastException(ErrorKind.Conflict, "look.too-long", $"The output exceeds {LongestAnswer >> 20} MiB.", "Run the command directly on the node.");
            answer.Write(buffer, 0, read);
        }

        return answer.ToArray();
    }

    // With --json a command tells its error as the node API would.
    private static HoldfastException ProblemOf(string text, int exitCode)
    {
        try
        {
            if (text.Split('\n', StringSplitOptions.RemoveEmptyEntries) is [.., var last] && JsonSerializer.Deserialize(last, ApiJson.Default.ApiProblem) is { Code: not null } problem)
                return new HoldfastException(ApiProblems.KindOf(problem.Status), problem.Code, problem.Detail, problem.Hint);
        }
        catch (JsonException)
        {
        }

        return Failed(exitCode, text);
    }
}
