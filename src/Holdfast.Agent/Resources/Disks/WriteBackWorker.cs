using Holdfast.Agent.Helpers;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>Runs the phases of a write-back under the leash, in a unit beside the disk's own.</summary>
internal sealed class WriteBackWorker(ResourceContext context)
{
    private static readonly TimeSpan Limit = TimeSpan.FromDays(20);

    /// <summary>Gets a directory for root only. The disk is mounted in it while files are restored.</summary>
    public string Directory => Path.Join(context.RunDirectory, "write-back", context.Role.Name.Value);

    private string Unit => $"{context.Unit}.write-back";

    /// <summary>Runs one phase.</summary>
    /// <returns>The helper's error; null if it succeeded.</returns>
    /// <exception cref="HoldfastException">Code <c>resource.write-back-failed</c>: it ended without an error message.</exception>
    public async Task<HelperError?> RunAsync(
        WriteBackPhase phase,
        WriteBackOrder order,
        CancellationToken cancellationToken
    )
    {
        System.IO.Directory.CreateDirectory(Directory);
        File.SetUnixFileMode(Directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var helper = new HelperClient(context.RunDirectory)
        {
            Logins = context.Logins is { } find
                ? await find([order.Vault, order.PasswordFile], cancellationToken)
                : null,
            OnProgress = progress => context.ReportWaiting(WriteBackHelpers.Describe(order, progress)),
        };
        try
        {
            var outcome = await helper.CallAsync(WriteBackHelpers.For(phase), new(order, Directory), arguments =>
                context
                    .Leash.RunAsync(
                        new()
                        {
                            Unit = Unit,
                            Warrant = context.Warrant,
                            Command = [Environment.ProcessPath!, .. arguments],
                            Timeout = Limit,
                        },
                        cancellationToken
                    )
                    .AsEffectOf("write-back-failed", "The write-back could not be started")
            );
            return outcome is { Result: null, Error: null, Process: var process }
                ? throw ResourceFailure.Of(
                    "write-back-failed",
                    $"The write-back exited with code {process.ExitCode}: {ResourceFailure.LastLine(process.Output)}."
                )
                : outcome.Error;
        }
        finally
        {
            await StopAsync();
        }
    }

    /// <summary>Kills the worker, including one that an earlier agent started.</summary>
    public Task StopAsync() => context.Leash.StopAsync(Unit, SignalNames.Kill, TimeSpan.Zero, CancellationToken.None);
}
