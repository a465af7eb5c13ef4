using Holdfast.Agent.Helpers;
using Holdfast.Agent.Resources;
using Holdfast.Contracts.Helpers;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Looks;

/// <summary>Runs the helpers that a client waits for. They belong to no role, so they run without the leash.</summary>
/// <param name="program">The command that runs <c>holdfast</c>.</param>
internal sealed class LocalHelpers(
    IReadOnlyList<string> program,
    string runDirectory,
    FindVaultLogins findLogins,
    TimeProvider time
)
{
    public string RunDirectory => runDirectory;

    /// <inheritdoc cref="HelperRequest.Cache"/>
    public string? Cache { get; init; }

    /// <summary>Calls a helper, and returns its result as <see cref="LookOutput"/>.</summary>
    /// <param name="secrets">The vault locations and password files that the request names.</param>
    /// <exception cref="HoldfastException">The helper's error, or a code <c>look.*</c>.</exception>
    public async Task<byte[]> CallAsync<TRequest, TResult>(
        HelperCall<TRequest, TResult> call,
        TRequest request,
        IEnumerable<string?> secrets,
        Action<HelperWarning>? onWarning,
        CancellationToken cancellationToken
    )
        where TResult : class
    {
        var client = new HelperClient(runDirectory)
        {
            Logins = await findLogins(secrets.OfType<string>(), cancellationToken),
            Cache = Cache,
            OnWarning = onWarning,
        };
        var outcome = await client.CallAsync(call, request, arguments => RunAsync(arguments, cancellationToken));
        if (outcome.Error is { Code: "helper.too-large" } error)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "look.too-long",
                $"The output exceeds {HelperChannel.MaxBytes >> 20} MiB.",
                error.Hint
            );
        return LookOutput.Write(
            outcome.Require(crash => OwnCommand.Failed(crash.ExitCode, crash.Output)),
            call.ResultType
        );
    }

    private async Task<RunResult> RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        try
        {
            var spec = new ProcessSpec(program[0], [.. program.Skip(1), .. arguments]) { WorkingDirectory = "/" };
            var options = new RunOptions { TimeLimit = OwnCommand.Limit, Time = time };
            var result = await ProcessRunner.RunAsync(spec, options, cancellationToken);
            return new(result.ExitCode, TimedOut: false, result.Errors);
        }
        catch (TimeoutException)
        {
            throw OwnCommand.TimedOut();
        }
    }
}
