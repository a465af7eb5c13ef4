using System.Text.Json;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Policies;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Fleet;

/// <summary>Reads the fleet server's status, and updates its jobs. It makes no request while the cluster has none.</summary>
internal sealed class FleetLink(
    AgentLink agent,
    ClusterFollower follower,
    Documents documents,
    VaultDesk vaults,
    TimeProvider time
) : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // One update at a time, so that an older list cannot overtake a newer one.
    private readonly SemaphoreSlim _updating = new(1);
    private volatile FleetAnswer? _last;

    public async Task<FleetView> ReadAsync(CancellationToken cancellationToken)
    {
        if (follower.Status is not { } cluster)
            return FleetView.Unknown("The management service has not loaded the cluster state yet.");
        if (!cluster.Roles.Any(role => role.Resources.Any(resource => resource.Type == FleetServerLink.ResourceType)))
            return FleetView.None;

        var (status, error, timedOut) = await TryAsync(stop => agent.CallAsync(FleetApi.Get, stop), cancellationToken);
        if (timedOut)
            return FleetView.Unknown(error!) with { LastKnown = _last };

        var view = status is null ? FleetView.Unknown(error!) : new(status.Server, status.Machines);
        _last = status is null ? null : new(view, time.GetUtcNow());
        return view;
    }

    /// <summary>Reads the status, and first sends the jobs if the server has others.</summary>
    public async Task<FleetView> SyncAsync(CancellationToken cancellationToken)
    {
        var view = await ReadAsync(cancellationToken);
        if (view.Server is null)
            return view;

        await _updating.WaitAsync(cancellationToken);
        try
        {
            if (Compile() is not { } jobs || jobs.Revision == view.Server.JobsRevision)
                return view;
            if (
                await TryAsync(stop => agent.CallAsync(FleetApi.PutJobs, jobs, stop), cancellationToken) is
                (_, { } error, _)
            )
                return view with { JobsError = error };
        }
        finally
        {
            _updating.Release();
        }

        return await ReadAsync(cancellationToken);
    }

    public void Dispose() => _updating.Dispose();

    private FleetJobList? Compile() =>
        FleetJobCompiler.Compile(
            documents.Find(PolicyDesk.Document, PolicyJson.Default.PoliciesRecord),
            vaults.ForPolicies
        );

    private async Task<(T? Result, string? Error, bool TimedOut)> TryAsync<T>(
        Func<CancellationToken, Task<T>> call,
        CancellationToken cancellationToken
    )
        where T : class
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return (await call(linked.Token), null, false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, $"The fleet server did not answer within {Durations.Format(Timeout)}.", true);
        }
        catch (Exception error)
            when (error is HoldfastException or HttpRequestException or IOException or JsonException)
        {
            return (null, error.Message, false);
        }
    }
}
