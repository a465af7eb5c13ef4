using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Leases;
using Holdfast.Leash.Protocol;
using Holdfast.Simulation.Engine;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Etcd;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class EtcdSupervisorTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly TempDirectory _state = new("holdfast-etcd-");
    private readonly FakeLeash _leash = new();
    private readonly SemaphoreSlim _turn = new(1, 1);

    private bool Runs => _leash.Held.Any(unit => unit.Unit == EtcdSupervisor.Unit);

    public void Dispose()
    {
        _turn.Dispose();
        _state.Dispose();
    }

    [Fact]
    public void A_member_whose_start_is_refused_is_started_when_it_can_be() => SimulationRun.Play(1, async simulation =>
    {
        var (etcd, journal) = Of(simulation);
        _leash.Refusal = new LeashRefusedException("leash.failed", "Its log cannot be opened.");

        var starting = etcd.OnExitAsync(1, _turn, () => false, default);
        await simulation.Delay(Minute);
        Assert.False(Runs);
        Assert.Single(journal.Last(100), told => told.Kind == "etcd.not-started");

        _leash.Refusal = null;
        await starting;
        Assert.True(Runs);
    });

    [Fact]
    public void A_member_is_not_started_while_another_has_the_turn_nor_once_the_cluster_went_on_without_it() => SimulationRun.Play(1, async simulation =>
    {
        var leftBehind = false;
        await _turn.WaitAsync();

        var starting = Of(simulation).Etcd.OnExitAsync(1, _turn, () => leftBehind, default);
        await simulation.Delay(Minute);
        Assert.False(Runs);

        leftBehind = true;
        _turn.Release();
        await starting;
        Assert.False(Runs);
    });

    private (EtcdSupervisor Etcd, EventJournal Journal) Of(SimulationRun simulation)
    {
        var identity = new NodeIdentity
        {
            ClusterId = "id", ClusterName = "office", Node = "a", Address = "10.0.0.5", Store = StoreKind.Etcd, Voter = true, Voters = ["10.0.0.5"], Profile = "lan",
            EtcdInitialCluster = "a=https://10.0.0.5:2380", EtcdInitialState = "new",
        };
        var trust = Directory.CreateDirectory(Path.Combine(_state.Path, "trust")).FullName;
        var keys = new NodeKeys(trust);
        File.WriteAllText(keys.AuthorityFile, ClusterAuthority.Create("office", simulation.Time.GetUtcNow()).Certificate.ExportCertificatePem());
        var journal = new EventJournal(null, NodeClock.Instance, simulation.Time, NullLogger<EventJournal>.Instance);
        return (new EtcdSupervisor(identity, keys, _state.Path, TimingProfile.Lan, _leash, simulation.Time, journal), journal);
    }
}
