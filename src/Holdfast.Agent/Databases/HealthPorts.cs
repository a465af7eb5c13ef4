using System.Net.Sockets;
using Holdfast.Agent.Events;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Store.Registry;
using Microsoft.AspNetCore.Builder;

namespace Holdfast.Agent.Databases;

/// <summary>Keeps a <see cref="HealthServer"/> on the <c>health-port</c> of every database that this node is a member of.</summary>
/// <param name="liveState">Returns a local member's live state.</param>
/// <param name="setProblem">Is told why a port is not open, and null when that has ended.</param>
internal sealed class HealthPorts(
    NodeName self,
    ClusterFeed feed,
    Func<RoleName, MemberReport?> liveState,
    Action<RoleName, string?> setProblem,
    EventJournal journal,
    TimeProvider time
)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<(RoleName Role, int Port), WebApplication> _servers = [];
    private readonly HashSet<(RoleName Role, int Port)> _failing = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                var state = feed.Current;
                var wanted = Wanted();
                await CloseAsync([.. _servers.Keys.Except(wanted)]);
                foreach (var key in _failing.Except(wanted).ToList())
                    ClearFailure(key);
                foreach (var (role, port) in wanted.Except(_servers.Keys).ToList())
                    await OpenAsync(role, port, cancellationToken);
                await (
                    _failing.Count == 0
                        ? feed.WaitForNewsAsync(state, cancellationToken)
                        : Task.Delay(RetryDelay, time, cancellationToken)
                );
            }
        }
        finally
        {
            await CloseAsync([.. _servers.Keys]);
        }
    }

    private List<(RoleName Role, int Port)> Wanted() =>
        [
            .. from role in feed.Current?.View.Replicated() ?? []
            where role.PossibleOwners.Contains(self)
            let port = PostgresSettings.Find(role)?.HealthPort
            where port is not null
            select (role.Name, port.Value),
        ];

    private async Task OpenAsync(RoleName role, int port, CancellationToken cancellationToken)
    {
        try
        {
            _servers[(role, port)] = await HealthServer.StartAsync(null, port, () => Observe(role), cancellationToken);
            ClearFailure((role, port));
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            if (_failing.Add((role, port)))
            {
                var message = $"Node {self} cannot open health-port {port} of database {role}, and will retry";
                journal.Add("database.health-port-failed", $"{message}: {exception.Message}", role.Value);
                setProblem(role, $"health-port {port} cannot be opened ({exception.Message}). Free or change the port");
            }
        }
    }

    private void ClearFailure((RoleName Role, int Port) key)
    {
        if (_failing.Remove(key))
            setProblem(key.Role, null);
    }

    private async Task CloseAsync(List<(RoleName, int)> keys)
    {
        foreach (var key in keys)
        {
            _servers.Remove(key, out var server);
            await server!.DisposeAsync();
        }
    }

    private MemberHealth Observe(RoleName role)
    {
        var report = liveState(role);
        if (feed.Current?.View is not { } view || view.ReplicationOf(role) is not { } record)
            return new(report, IsSynchronous: false, PrimaryLsn: null);

        // Without the store, the primary's position is too old to measure lag by.
        var primary = feed.Trouble is null ? view.ReportOf(role, record.Primary.Node)?.Position : null;
        return new(
            report,
            report is { CopyId: { } copy, Upstream: not null } && record.Synchronous.Contains(new(self, copy)),
            primary?.Timeline == report?.Position?.Timeline ? primary?.Lsn : null
        )
        {
            IsDelayed = view.Roles.GetValueOrDefault(role).Value?.Replication?.Delayed.Contains(self) == true,
        };
    }
}
