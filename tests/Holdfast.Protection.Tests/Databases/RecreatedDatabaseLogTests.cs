using Holdfast.Protection.Databases;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class RecreatedDatabaseLogTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly LogBackupResult Run = new(null, [], null);
    private readonly List<DatabaseSnapshot> _chain = [];

    [Fact]
    public void The_log_of_a_new_database_secures_nothing_until_that_has_a_base_backup()
    {
        Add("1", DatabaseBackupType.Full);
        Add("1", DatabaseBackupType.Log);
        Assert.Null(Run.With(_chain, damage: null).Warning);

        Add("2", DatabaseBackupType.Log);
        var result = Run.With(_chain, damage: null);
        Assert.Contains("Take a new base backup", result.Warning);
        Assert.Equal(_chain[1].DataTime, result.SecuredUntil);

        Add("2", DatabaseBackupType.Full);
        Assert.Null(Run.With(_chain, damage: null).Warning);
    }

    private void Add(string id, DatabaseBackupType type)
    {
        var time = Start.AddHours(_chain.Count);
        var facts = new DatabaseFacts
        {
            Engine = "postgresql",
            Id = id,
            Name = "orders",
            Type = type,
            Details = [DatabaseSnapshot.FormatDataTime(type != DatabaseBackupType.Log, time)],
        };
        _chain.Add(new(new() { Time = time, Tree = default }, facts));
    }
}
