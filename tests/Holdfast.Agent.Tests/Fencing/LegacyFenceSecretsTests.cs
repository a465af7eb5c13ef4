using Holdfast.Agent.Events;
using Holdfast.Contracts.Nodes;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Fencing;

/// <summary>The first release wrote the secret options of fence agents to events and audit records.</summary>
[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class LegacyFenceSecretsTests : IDisposable
{
    private const string Stored = "power fence_test token=sesame plug=1";
    private const string Masked = "power fence_test token=*** plug=1";
    private static readonly DateTimeOffset At = DateTimeOffset.UnixEpoch;
    private readonly TempDirectory _directory = new("holdfast-secrets-");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("node.set")]
    [InlineData("audit")]
    public void Old_journal_entries_are_masked_when_read(string kind)
    {
        var journal = new JournalFile(Path.Combine(_directory.Path, "events.jsonl"));
        var entry = new ClusterEvent(At, 0, "a", kind, null, null, null, Stored, null)
        {
            Id = journal.Open() with { Number = 1 },
            Data = new JournalData(Change: new AuditEntry(At, "root", "local", "a", Stored, "done")),
        };
        journal.Append([entry]);

        ClusterEvent[] read = [Assert.Single(journal.Tail(1)), Assert.Single(journal.ReadAfter(0, 1))];

        Assert.All(read, shown => Assert.Equal((Masked, Masked), (shown.Message, shown.Data!.Change!.What)));
    }

    [Fact]
    public void Old_audit_records_are_masked_in_a_cluster_backup() => SimulationRun.Play(1, async simulation =>
        {
            var cluster = await SimulatedCluster.StartAsync(simulation, ["a"]);
            var (key, type) = (RegistryKeys.Audit + "old", RegistryJson.Default.AuditRecord);
            var record = new AuditRecord(At, "root", "local", "a", Stored);
            await cluster.Registry.PutAsync(key, record, type, 0, default);

            var backup = ClusterBackup.Of(await cluster.Registry.Store.ReadAsync("", default), "a", At);

            Assert.Equal(record with { What = Masked }, RegistryJson.Decode(backup.Records[key], type));
        });
}
