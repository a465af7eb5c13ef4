using System.Collections.Immutable;
using Holdfast.Store;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Trust;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class RecoveryKeyRestoreTests
{
    [Theory]
    [InlineData(false, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    public void A_restore_gives_the_backups_key_only_to_another_cluster_that_has_none(
        bool intoAnother,
        bool hasKey,
        bool isRestored
    )
    {
        const string Key = RegistryKeys.RecoveryKey;
        var backup = ImmutableSortedDictionary<string, ReadOnlyMemory<byte>>.Empty.Add(Key, "1"u8.ToArray());
        var records = ImmutableSortedDictionary<string, StoreRecord>.Empty;
        var present = new StoreView("s", 1, hasKey ? records.Add(Key, new(Key, "2"u8.ToArray(), 1)) : records);

        Assert.Equal(isRestored, RestorePlan.Steps(backup, present, intoAnother).Any());
    }
}
