using Holdfast.Model.Points;
using Holdfast.Model.Retention;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>Describes a vault's snapshots to the protection model, with what the database engines know. Pure.</summary>
public sealed class LogChains : ILogChains
{
    private readonly IReadOnlyList<DatabaseSnapshot> _databases;
    private readonly Dictionary<string, DatabaseSnapshot> _byId;
    private readonly DataLineage _lineage;

    /// <param name="snapshots">All of the vault, the oldest first.</param>
    public LogChains(IEnumerable<Snapshot> snapshots)
    {
        _databases = DatabaseCatalog.Of(snapshots);
        _byId = _databases.ToDictionary(entry => entry.Snapshot.Id);
        _lineage = new(_databases);
        TimelineBases = MemberRetention.FindBases(_databases).ToHashSet();
    }

    public IReadOnlyList<DatabaseSnapshot> Databases => _databases;

    public IReadOnlySet<string> TimelineBases { get; }

    public bool IsLog(Snapshot snapshot) => _byId.GetValueOrDefault(snapshot.Id) is { IsBase: false };

    public RestorePoint Describe(Snapshot snapshot) =>
        _byId.TryGetValue(snapshot.Id, out var entry) ? _lineage.Describe(snapshot, entry.Facts) : snapshot.ToPoint();

    public IEnumerable<string> FindWindowBases(IEnumerable<RestorePoint> bases, KeepRules rules, DateTimeOffset now)
    {
        var entries =
            from point in bases
            let entry = _byId.GetValueOrDefault(point.Id)
            where entry is not null
            select point.IsDamaged ? entry with { Snapshot = entry.Snapshot with { IsDamaged = true } } : entry;
        return RecoveryWindow.BasesOf(entries, _databases, rules, now);
    }

    public Func<string, string?> PlanLogs(IReadOnlySet<string> expired, IReadOnlySet<string> standalone)
    {
        var chains = _databases.Where(entry => !expired.Contains(entry.Snapshot.Id)).ToLookup(ChainOf);
        var replaced = _databases
            .Where(entry => entry.IsBase)
            .GroupBy(entry => entry.Facts.Name, (_, bases) => bases.MaxBy(entry => entry.Snapshot.Time)!.Facts)
            .SelectMany(newest =>
                newest.AllDetails(DatabaseCatalog.ReplacesFact).Select(id => (newest.Engine, id, newest.Name))
            )
            .Where(chain => !chains[chain].Any(entry => entry.IsBase))
            .ToHashSet();
        Dictionary<(string, string, string), Func<DatabaseSnapshot, string?>> plans = [];
        return id =>
        {
            var (log, chain) = (_byId[id], ChainOf(_byId[id]));
            if (replaced.Contains(chain))
                return null;
            if (!plans.TryGetValue(chain, out var plan))
            {
                var continuous = chains[chain].Where(entry => !standalone.Contains(entry.Snapshot.Id));
                plans[chain] = plan = log.LogRules?.PlanRetention([.. continuous]) ?? (_ => "log of an unknown engine");
            }

            return plan(log);
        };
    }

    private static (string Engine, string Id, string Name) ChainOf(DatabaseSnapshot entry) =>
        (entry.Facts.Engine, entry.Facts.Id, entry.Facts.Name);
}
