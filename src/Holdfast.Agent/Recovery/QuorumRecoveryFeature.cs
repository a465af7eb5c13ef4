using Holdfast.Agent.Etcd;
using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Peers;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Postgres;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Recovery;

/// <summary>Detects a stale or replaced store, restores quorum, and moves an embedded store.</summary>
/// <remarks>After a recovery or a move this agent ends, and the next one opens the new store.</remarks>
internal sealed class QuorumRecoveryFeature : IAgentFeature, IDisposable
{
    private readonly SemaphoreSlim _exclusive = new(1, 1);
    private readonly NodeContext _node;
    private readonly LeaseKeeper _keeper;
    private readonly Action _endAgent;
    private readonly LeftBehind _leftBehind;
    private readonly MemberStart? _memberStart;
    private readonly LocalMember _member;
    private readonly MemberRepair _repair;
    private readonly StoreSearch _search;
    private readonly RecoverySurvey _survey;
    private readonly QuorumRecovery _recovery;
    private readonly StoreMove _move;
    private CancellationTokenSource? _starting;

    public QuorumRecoveryFeature(
        NodeContext node,
        EtcdFeature etcd,
        LeaseFeature leases,
        MembershipFeature membership,
        Action endAgent
    )
    {
        (_node, _keeper, _endAgent) = (node, leases.Keeper, endAgent);
        var (local, condition, journal, time) = (node.Local, node.Condition, node.Journal, node.Time);
        _leftBehind = new LeftBehind(
            local,
            condition,
            etcd.Member,
            node.Leash,
            journal,
            time,
            node.Logger<LeftBehind>()
        );
        _member = etcd.Member;
        _repair = new MemberRepair(
            local,
            condition,
            node.Options,
            node.Leash,
            journal,
            time,
            etcd.Member,
            membership.VoterChanges
        );
        _search = new StoreSearch(local, condition, node.Options, journal, time, _leftBehind);
        var copy = new StoreCopy(local, etcd.Member, time);
        _survey = new RecoverySurvey(local, condition, _search, copy);
        _recovery = new QuorumRecovery(
            local,
            etcd.Member,
            leases.Keeper,
            _leftBehind,
            membership.Probe,
            _survey,
            copy,
            node.Options,
            node.Leash,
            journal,
            node.Clock,
            time
        );
        _move = new StoreMove(local, condition, leases.Keeper, node.Options, node.Leash, journal, node.Clock, time);
        if (etcd.Member.Mark is { } mark)
            _memberStart = new MemberStart(
                local,
                condition,
                etcd.Member,
                membership.Admission,
                _leftBehind,
                mark,
                journal,
                time
            );
    }

    /// <summary>Starts this voter's etcd member, now or as soon as its copy of the store is proven current.</summary>
    public async Task StartMemberAsync(CancellationToken cancellationToken)
    {
        if (_member.Supervisor is not { } etcd)
            return;
        if (_node.Condition.LeftBehind is null && !await etcd.IsRunningAsync(cancellationToken))
            await _search.LookOnceAsync(cancellationToken);

        // A node that has lost its vote while it was away stops waiting for that proof.
        _starting = CancellationTokenSource.CreateLinkedTokenSource(_member.Tenure, cancellationToken);
        await _memberStart!.BeginAsync(_starting.Token);
    }

    public void AddLoops(NodeLoops loops)
    {
        loops.Add("membership check", _leftBehind.RunAsync);
        if (_node.Local.EtcdOptions is not null)
        {
            loops.Add("peer list update", _search.FollowPeersAsync);
            loops.Add("store search", _search.RunAsync);
            loops.Add("etcd damage check", stop => _member.WhileMemberAsync(_repair.RunAsync, stop));
        }

        if (
            _node.Local is { Identity.Client: false, Store: PostgresClusterStore store, Keys: { } keys }
            && PostgresAddress.Parse(keys.LoadStoreAddress()) is { IsFenced: true } address
        )
        {
            var promoted = new PromotedDatabase(
                store,
                new PostgresOptions { Address = address },
                () => _node.Feed.Current is null ? null : _node.Feed.Position,
                stop => _recovery.RecoverAsync(_ => Task.CompletedTask, stop),
                _node.Journal,
                _node.Time
            );
            loops.Add("store database monitoring", promoted.RunAsync);
        }
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.MapProgress(AgentApi.Recover, async (http, report) =>
            await ExclusiveAsync(() => RecoverAsync(http, report), http.RequestAborted)
        );
        routes.Map(DisasterRecoveryApi.RestoreQuorum, (http, request) =>
            ExclusiveAsync(() => RecoverAsync(http, _ => Task.CompletedTask, request), http.RequestAborted)
        );
        routes.Map(DisasterRecoveryApi.PlanQuorum, (http, request) =>
            ExclusiveAsync(() => _recovery.PlanAsync(OpenBackup(request), http.RequestAborted), http.RequestAborted)
        );
        routes.MapProgress(AgentApi.MoveStore, (http, request, report) =>
            ExclusiveAsync(() => MoveAsync(http, request, report), http.RequestAborted)
        );
        routes.MapPeer(
            "GET /v1/peer/standing",
            () => PeerJson.Default.PeerStanding,
            http =>
            {
                _survey.Remember(http.Connection.RemoteIpAddress);
                return Task.FromResult(
                    _leftBehind.StandingOf(http.Query("node") ?? "", http.Connection.ClientCertificate)
                );
            }
        );

        // A node that has just recovered is suspended, and must still say so.
        routes.Always.MapPeer(
            "GET /v1/peer/recovery",
            () => PeerRecoveryJson.Default.PeerRecoveryState,
            http =>
                _survey.AnswerAsync(
                    http.Connection.ClientCertificate!.SerialNumber,
                    http.Query("copy") == "true",
                    http.RequestAborted
                )
        );
    }

    public void Dispose()
    {
        _exclusive.Dispose();
        _starting?.Dispose();
    }

    private async Task<string> RecoverAsync(
        HttpContext http,
        Func<string, Task> report,
        RestoreQuorumRequest? request = null
    )
    {
        var result = await _recovery.RecoverAsync(report, http.RequestAborted, OpenBackup(request));
        _node.Condition.Suspend("its agent restarts after the recovery");
        EndAfterResponse(http);
        return result;
    }

    private BackupSource? OpenBackup(RestoreQuorumRequest? request) =>
        request?.Backup is { } backup
            ? BackupSource.Open(backup, request.ClusterKey, request.Replacements, _node.Local)
            : null;

    private Task<string> MoveAsync(HttpContext http, MoveStoreRequest request, Func<string, Task> report)
    {
        _move.Require(request);
        EndAfterResponse(http); // Also when the move fails: the lease has ended by then.
        return _move.MoveAsync(request, report, http.RequestAborted);
    }

    private void EndAfterResponse(HttpContext http) =>
        http.Response.OnCompleted(() =>
        {
            _endAgent();
            return Task.CompletedTask;
        });

    private async Task<T> ExclusiveAsync<T>(Func<Task<T>> change, CancellationToken cancellationToken)
    {
        await _exclusive.WaitAsync(cancellationToken);
        try
        {
            _node.Condition.RequireAvailable(_keeper.Holds); // The change that was waited for may have suspended the node.
            return await change();
        }
        catch (LeashRefusedException refused)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "store.not-started",
                $"etcd could not be started: {refused.Message}",
                "Install the package etcd-server and disable its own service; etcd's log is STATE/log/etcd.log.",
                refused
            );
        }
        finally
        {
            _exclusive.Release();
        }
    }
}
