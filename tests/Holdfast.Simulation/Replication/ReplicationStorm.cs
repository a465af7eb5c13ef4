using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Simulation.Engine;

namespace Holdfast.Simulation.Replication;

/// <summary>
/// One seed of a replicated database under random faults. The planner and the promotion and synchronous rules are the
/// product's; leases are assumed to work, and servers, WAL and the store are models.
/// </summary>
internal sealed class ReplicationStorm
{
    public static readonly RoleName Db = new("db");

    private const int FaultySteps = 6_000;
    private const int RecoverySteps = 20_000;

    private readonly ReplicationFaults _faults;
    private int _lastId;

    private ReplicationStorm(int seed, ReplicationMistake mistake)
    {
        (Random, Mistake) = (new(seed), mistake);
        Members = [.. "abcd".Take(Random.Next(2, 5)).Select(name => new ModelMember(this, new($"{name}")))];
        Spec = new()
        {
            Resource = new("postgres"),
            Mode = Random.Next(5) == 0 ? ReplicationMode.Asynchronous : ReplicationMode.Synchronous,
            OnStandbyLoss = Random.Next(2) == 0 ? StandbyLossPolicy.Block : StandbyLossPolicy.Continue,
            SynchronousStandbys = Random.Next(1, Members.Count),
            MaxLagBytes = 20,
        };
        var role = new RoleSpec
        {
            Name = Db,
            PossibleOwners = [.. Members.Select(member => member.Node)],
            Quarantine = TimeSpan.FromSeconds(1),
            Replication =
                mistake == ReplicationMistake.PromoteUnrecordedStandby
                    ? Spec with
                    {
                        Mode = ReplicationMode.Asynchronous,
                    }
                    : Spec,
        };
        var view = ClusterView.Empty with
        {
            Settings = new()
            {
                Id = "id",
                Name = "model",
                Profile = "lan",
                Generation = 1,
            },
            Roles = ClusterView.Empty.Roles.Add(Db, new(role, 1)),
            Revision = 1,
        };
        (Store, Checker, _faults) = (new(Random, view), new(Spec.Mode), new(this));
    }

    public Random Random { get; }

    public ReplicationMistake Mistake { get; }

    public ReplicationSpec Spec { get; }

    public List<ModelMember> Members { get; }

    public ModelStore Store { get; }

    public CommitChecker Checker { get; }

    public DateTimeOffset Wall { get; private set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Returns the promotions that took place.</summary>
    /// <exception cref="SimulationException">An invariant was violated.</exception>
    public static List<PromotionKind> Play(int seed, ReplicationMistake mistake = ReplicationMistake.None)
    {
        var storm = new ReplicationStorm(seed, mistake);
        try
        {
            storm.RunFaults();
            storm.Recover();
            return storm.Checker.Promotions;
        }
        catch (SimulationException violation)
        {
            throw new SimulationException($"Seed {seed}: {violation.Message}");
        }
    }

    public int NextId() => ++_lastId;

    /// <summary>Every lease was just renewed, so only the store ends one.</summary>
    public Observations Observe(ClusterView view) =>
        new()
        {
            Now = default,
            Wall = Wall,
            Leases = view.Leases.ToImmutableDictionary(
                lease => lease.Key,
                lease => new LeaseObservation(lease.Value.Revision, default(ClockReading))
            ),
        };

    private void RunFaults()
    {
        Members.ForEach(_faults.Heal);
        Store.Unreliability = Random.NextDouble() * 0.6;
        var calm = Random.Next(20, 120);
        for (var step = 0; step < FaultySteps; step++)
        {
            if (Random.Next(calm) == 0)
                _faults.Cause(AnyMember());
            if (Random.Next(calm) == 0)
                _faults.Heal(AnyMember());
            if (step % 500 == 0)
                _faults.ForceIfUnavoidable();
            Step();
        }
    }

    private void Recover()
    {
        Store.Unreliability = 0;
        Members.ForEach(_faults.Heal);
        for (var step = 0; !HasRecovered(); step++)
        {
            if (step == RecoverySteps)
                throw new SimulationException(
                    $"no recovery. {Planner.Plan(Store.View, Observe(Store.View)).Waiting.GetValueOrDefault(Db)?.Sentence}"
                );
            if (step % 500 == 0)
                _faults.ForceIfUnavoidable();
            Step();
        }
    }

    /// <summary>Whether a primary has acknowledged a new commit, with all standbys following and enough of them recorded.</summary>
    private bool HasRecovered() =>
        Members.Find(member => member.Server.AdmitsClients)?.Server is { } primary
        && Checker.PromisedLsn > primary.EndOfRecovery
        && Members.TrueForAll(member => member.Server.IsRunning && member.Server.Wal.Count == primary.Wal.Count)
        && Store.View.ReplicationOf(Db)!.Synchronous.Length
            == (Spec.Mode == ReplicationMode.Synchronous ? Spec.SynchronousStandbys : 0);

    private ModelMember AnyMember() => Members[Random.Next(Members.Count)];

    private void Step()
    {
        Wall += TimeSpan.FromMilliseconds(50);
        var member = AnyMember();
        var choice = Random.Next(32);
        if (choice == 0 && Random.Next(3) == 0)
            Store.DeliverLateWrite();
        else if (choice == 1)
            _faults.ExpireLease(member);
        else if (choice > 1 && member.IsUp)
            Act(member, choice);

        if (Store.View.ReplicationOf(Db) is { } record && record.Epoch.Generation == Store.View.Settings!.Generation)
            Checker.CheckRecorded(record, member.Server);
    }

    private void Act(ModelMember member, int choice)
    {
        Action action = choice switch
        {
            < 7 => member.Refresh,
            < 9 => member.Plan,
            < 12 => member.Report,
            < 18 => member.Follow,
            < 24 => member.Owner.Step,
            < 26 => () => member.Server.Names = member.Server.Configured,
            < 28 => () => TimeOutLink(member.Server, AnyMember()),
            _ => () => Serve(member.Server),
        };
        action();
    }

    private static void TimeOutLink(ModelServer primary, ModelMember standby)
    {
        if (!standby.Server.IsRunning || standby.Upstream() != primary)
            primary.Flushed.Remove(standby.Node);
    }

    /// <summary>A client commits, and every commit that the named standbys have flushed is acknowledged.</summary>
    private void Serve(ModelServer server)
    {
        if (!server.AdmitsClients)
            return;

        server.Wal.Add(new(NextId(), server.Position.Timeline));
        var flushed = server
            .Names.Select(name => server.Flushed.GetValueOrDefault(name))
            .DefaultIfEmpty(server.Wal.Count);
        Checker.Promise(server, Mistake == ReplicationMistake.WaitForAnyOne ? flushed.Max() : flushed.Min());
    }
}
