using Holdfast.Model.Points;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>Identifies data for retention. A major upgrade changes a database's ID, but continues its chain.</summary>
internal sealed class DataLineage
{
    private readonly Dictionary<(string Name, string Id), string> _successors = [];

    public DataLineage(IEnumerable<DatabaseSnapshot> databases)
    {
        foreach (var (_, facts) in databases)
        {
            foreach (var replaced in facts.AllDetails(DatabaseCatalog.ReplacesFact))
            {
                // After a rollback, each of two databases has replaced the other.
                var (before, after) = (Resolve(facts.Name, replaced), Resolve(facts.Name, facts.Id));
                if (before != after)
                    _successors[(facts.Name, before)] = after;
            }
        }
    }

    /// <summary>A database is the same on any disk. Older MariaDB snapshots have no ID, so its disk counts.</summary>
    public RestorePoint Describe(Snapshot snapshot, DatabaseFacts facts)
    {
        var point = snapshot.ToPoint();
        return point with
        {
            Type = facts.Type == DatabaseBackupType.Log ? PointType.Log : PointType.BaseBackup,
            Data =
                facts.Id != facts.Name ? [(facts.Name, Resolve(facts.Name, facts.Id))]
                : facts.Server is { } server ? [($"database {facts.Name}", server), .. point.Data]
                : point.Data,
        };
    }

    private string Resolve(string name, string id) =>
        _successors.TryGetValue((name, id), out var next) ? Resolve(name, next) : id;
}
