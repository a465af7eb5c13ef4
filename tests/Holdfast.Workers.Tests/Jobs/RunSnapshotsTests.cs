using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class RunSnapshotsTests
{
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void A_snapshot_of_an_earlier_attempt_is_as_complete_as_it_was(bool isIncomplete, long figure)
    {
        var snapshot = new Snapshot
        {
            Id = new('a', 64),
            Time = DateTimeOffset.UnixEpoch,
            Tree = default,
            Facts = SnapshotFacts.None with { IsIncomplete = isIncomplete },
        };
        var assignment = new WorkerAssignment
        {
            Job = "files",
            Run = "1",
            Due = DateTimeOffset.UnixEpoch,
            Attempt = 2,
            Epoch = "1.2",
            Node = "b",
            Claimed = snapshot.Id,
            Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty,
        };

        var result = assignment.FindWritten([snapshot])!;

        Assert.True(result.Completed);
        Assert.Equal(figure, result.Figures?.GetValueOrDefault(RunFigures.Incomplete) ?? 0);
    }
}
