using Holdfast.Agent.Helpers;
using Holdfast.Agent.Resources;
using Holdfast.Contracts.Helpers;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Accounts;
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
        return await ExchangeAsync(client, call, request, cancellationToken);
    }

    /// <summary>Calls a helper that needs no vault as another account, so that the kernel checks its access.</summary>
    /// <inheritdoc cref="CallAsync" path="/exception"/>
    public async Task<byte[]> CallWithAccountAsync<TRequest, TResult>(
        Account account,
        HelperCall<TRequest, TResult> call,
        TRequest request,
        CancellationToken cancellationToken
    )
        where TResult : class
    {
        // The run directory of a development node is closed to other accounts.
        var directory = Directory.CreateTempSubdirectory("holdfast-");
        try
        {
            directory.UnixFileMode |= UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
            return await ExchangeAsync(new(directory.FullName) { Account = account }, call, request, cancellationToken);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private async Task<byte[]> ExchangeAsync<TRequest, TResult>(
        HelperClient client,
        HelperCall<TRequest, TResult> call,
        TRequest request,
        CancellationToken cancellationToken
    )
        where TResult : class
    {
        var outcome = await client.CallAsync(call, request, arguments =>
            RunAsync(arguments, client.Account, cancellationToken)
        );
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

    private async Task<RunResult> RunAsync(string[] arguments, Account? account, CancellationToken cancellationToken)
    {
        try
        {
            var spec = new ProcessSpec(program[0], [.. program.Skip(1), .. arguments])
            {
                WorkingDirectory = "/",
                User = account is null ? null : ProcessUser.Of(account),
            };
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
