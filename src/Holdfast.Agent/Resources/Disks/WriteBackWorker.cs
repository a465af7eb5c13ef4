using Holdfast.Agent.Helpers;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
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

    /// <summary>The request for the current disk of a hold.</summary>
    public WriteBackRequest RequestFor(WriteBack held) =>
        new(held.Order, Directory)
        {
            Cluster = context.WriteBacks?.ClusterId,
            Role = context.Role.Name.Value,
            MountOptions = context.Resource.Text("options"),
            RoleDisks = context
                .Role.Resources.Where(resource => resource.Type == DiskResourceType.TypeName)
                .ToDictionary(
                    disk => $"{context.Role.Name}/{disk.Name}",
                    disk => disk.RequiredText("target").TrimEnd('/')
                ),
            // Without a claim of the recovery, the data is read when the disk is prepared, or else before it is written.
            IsVerified = held.CurrentDisk().IsVerified || (held.Disks is not null && !held.IsPreparing()),
            EarlierSafetyCopy = held.AllDisks()
                .FirstOrDefault(disk => disk.SafetyCopy is not null)
                ?.SafetyCopy!.Snapshot,
        };

    /// <summary>Runs one phase.</summary>
    /// <returns>The helper's result, or else its error.</returns>
    /// <exception cref="HoldfastException">Code <c>resource.write-back-failed</c>: it ended without an error message.</exception>
    public async Task<(WriteBackResult? Result, HelperError? Error)> RunAsync(
        WriteBackPhase phase,
        WriteBackRequest request,
        CancellationToken cancellationToken
    )
    {
        var order = request.Order;
        System.IO.Directory.CreateDirectory(Directory);
        File.SetUnixFileMode(Directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var helper = new HelperClient(context.RunDirectory)
        {
            Logins = context.Logins is { } find
                ? await find([order.Vault, order.PasswordFile], cancellationToken)
                : null,
            Cache = context.Jobs?.OwnCache(),
            OnProgress = progress => context.ReportWaiting(WriteBackHelpers.Describe(order, progress)),
        };
        try
        {
            var outcome = await helper.CallAsync(WriteBackHelpers.For(phase), request, arguments => context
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
                    .AsEffectOf("write-back-failed", "The write-back could not be started"));
            return outcome is { Result: null, Error: null, Process: var process }
                ? throw ResourceFailure.Of(
                    "write-back-failed",
                    $"The write-back exited with code {process.ExitCode}: {ResourceFailure.LastLine(process.Output)}."
                )
                : (outcome.Result, outcome.Error);
        }
        finally
        {
            await StopAsync();
        }
    }

    /// <summary>Kills the worker, including one that an earlier agent started.</summary>
    public Task StopAsync() => context.Leash.StopAsync(Unit, SignalNames.Kill, TimeSpan.Zero, CancellationToken.None);
}
