using Holdfast.Agent.Local;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Volumes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Leases;

// The keeper's part in failsafe mode and suspension (leases rules 20 to 28).
internal sealed partial class LeaseKeeper
{
    private readonly Lock _gate = new();
    private Task _lastChange = Task.CompletedTask;
    private object? _policyRoles;
    private bool _policyFencesVolumes;
    private long _rolesRevision;
    private bool _maySuspend;
    private ClockReading? _requestedDeadline;
    private ClockReading? _resumedAt;

    /// <summary>Gets the connection to the other nodes; null when there are none.</summary>
    public IFailsafeNetwork? Network { get; init; }

    /// <summary>Gets what this agent has promised to other nodes.</summary>
    public PromiseLedger Promises { get; } = new(node, clock.Now);

    /// <summary>Gets the acknowledged lease that promises may extend; null while its terms are uncertain.</summary>
    public LeaseRecord? Terms { get; private set; }

    /// <summary>Gets whether the leash lets roles run now, which includes failsafe mode.</summary>
    public bool RolesMayRun => Standing.RunsAt(clock.Now);

    /// <summary>Gets the deadline last sent to the leash, whether or not the leash has answered.</summary>
    public ClockReading? RequestedDeadline
    {
        get
        {
            lock (_gate)
                return _requestedDeadline;
        }
    }

    /// <summary>Whether the roles may have been suspended at any time since an instant.</summary>
    public bool WasSuspendedSince(ClockReading since)
    {
        if (!_maySuspend)
            return false;
        if (!RolesMayRun)
            return true;
        lock (_gate)
            return _resumedAt is { } resumed && !since.HasReached(resumed.Plus(KillTime));
    }

    /// <summary>Stops giving and using promises until the next acknowledged renewal.</summary>
    public void StopPromising() => Terms = null;

    /// <summary>Kills the frozen roles of a lost lease, whose locks in other services block the next owner.</summary>
    public async Task EndLostAsync(LeaseRecord terms, string reason, CancellationToken cancellationToken)
    {
        try
        {
            if (Standing.Incarnation == terms.Incarnation)
                await GiveUpAsync(terms.Incarnation, reason, cancellationToken);
        }
        catch (LeashRefusedException)
        {
            // The next incarnation has begun.
        }
    }

    /// <summary>Extends the deadline after every promiser granted a request (leases rule 21).</summary>
    /// <param name="terms">The lease for which they were asked.</param>
    /// <param name="askedAt">The time before the first request was sent.</param>
    /// <param name="cancellationToken">Ends the wait for the leash.</param>
    public Task ExtendAsync(LeaseRecord terms, ClockReading askedAt, CancellationToken cancellationToken) =>
        ExclusiveAsync(async () =>
        {
            if (!ReferenceEquals(terms, Terms))
                return;
            var armed = await ArmAsync(terms.Incarnation, askedAt.Plus(terms.Duration), cancellationToken);
            Standing = Standing with
            {
                ArmedUntil = armed,
                RenewedUntil = Standing.RenewedUntil ?? Standing.ArmedUntil,
            };
        });

    private bool HasTerms(LeaseRecord next) =>
        Terms is { } terms
        && (terms.Duration, terms.Margin, terms.Promisers) == (next.Duration, next.Margin, next.Promisers);

    private async Task<ClockReading> ArmAsync(
        long incarnation,
        ClockReading deadline,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            _requestedDeadline = deadline;
        var armed = await leash.ArmAsync(incarnation, deadline.ToLeash(), cancellationToken);
        if (Standing.ArmedUntil is not null && !Standing.RunsAt(clock.Now))
        {
            lock (_gate)
                _resumedAt = clock.Now;
        }

        return armed.ToReading();
    }

    /// <summary>Runs changes of the deadline in order, so that no extension overtakes a cap (leases rule 4).</summary>
    private async Task ExclusiveAsync(Func<Task> change)
    {
        var done = new TaskCompletionSource();
        await Interlocked.Exchange(ref _lastChange, done.Task);
        try
        {
            await change();
        }
        finally
        {
            done.SetResult();
        }
    }

    /// <summary>
    /// Tells the leash which disks may stay mounted. It learns of a changed role before the lease says that the node
    /// knows the change, and keeps no disk before the lease says that it might (leases rule 27).
    /// </summary>
    private async Task UpdateSuspensionAsync(ClusterView view, CancellationToken cancellationToken)
    {
        var isCurrent = view.Leases.TryGetValue(node, out var own) && own.Revision > _foundAt;
        var isTold = ReferenceEquals(view.Roles, _policyRoles) && _policyFencesVolumes == view.FencesVolumes();
        if (!isCurrent || !FailsafeRules.AppliesTo(view, node) || isTold)
            return;

        var isAnnounced = Terms is { RolesRevision: > 0 };
        string[] volumes = view.FencesVolumes() ? [SuspensionPolicy.SharedVolumes] : [];
        var policy = new SuspensionPolicy(
            FailsafeRules.SuspensionLimit,
            isAnnounced ? [.. FailsafeRules.FencedDisks(view), .. volumes] : volumes
        );
        _maySuspend = true;
        await leash.SetSuspensionAsync(policy, cancellationToken);
        _rolesRevision = view.Roles.Values.Select(role => role.Revision).Append(1).Max();
        if (isAnnounced)
            (_policyRoles, _policyFencesVolumes) = (view.Roles, view.FencesVolumes());
    }

    /// <summary>Asks whether a lease of another boot may be replaced. One consent is enough (leases rule 25).</summary>
    private async Task<PromiseAnswer> AskToReplaceAsync(
        Versioned<LeaseRecord> lease,
        CancellationToken cancellationToken
    )
    {
        if (Network is not { } network || lease.Value.Promisers is null)
            return PromiseAnswer.Granted;
        var request = new FailsafeRequest(FailsafeRequestKind.Replace)
        {
            Revision = lease.Revision,
            Silence = LeaseArithmetic.SilenceNeeded(lease.Value),
        };
        var answers = await Task.WhenAll(
            lease
                .Value.PromiserNames()
                .Select(peer => network.AskAsync(peer, request, lease.Value.Duration / 4, cancellationToken))
        );
        return answers.Contains(PromiseAnswer.Granted)
            ? PromiseAnswer.Granted
            : answers.FirstOrDefault(answer => answer != PromiseAnswer.None);
    }
}
