using System.Globalization;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Selects the backups of databases, and checks that their WAL has no gap.</summary>
/// <param name="inServiceAt">The time whose branch is restored; null for the present one.</param>
internal sealed class DatabaseSurvey(
    DisasterRecoveryContext context,
    SnapshotSelector selector,
    RebuildMapping mapping,
    DateTimeOffset? inServiceAt
)
{
    public bool AcceptsStatements { get; init; }

    /// <summary>Whether a snapshot is more than the record of a restore.</summary>
    public static bool HasData(Snapshot snapshot) =>
        DatabaseFacts.Of(snapshot) is not { } facts || TimelineReservation.Of(new(snapshot, facts)) is null;

    /// <summary>Selects the newest base backup of the recorded database, or of its major upgrade. Pure.</summary>
    /// <param name="names">The names under which it may be in the vault.</param>
    /// <param name="id">Its system identifier; null if the manifest is older than its first start.</param>
    public static SelectedSnapshot SelectBase(
        SnapshotSelector selector,
        IEnumerable<DatabaseSnapshot> all,
        IReadOnlyList<string> names,
        string? id
    )
    {
        var bases = all.Where(one => one.IsBase && names.Contains(one.Facts.Name))
            .ToLookup(one =>
                id is null || one.Facts.Id == id || one.Facts.AllDetails(DatabaseCatalog.ReplacesFact).Contains(id)
            );
        var selected = selector.Select(bases[true].Select(one => one.Snapshot), $"database {names[0]}");
        var others =
            from other in bases[false]
            where selector.Accepts(other.Snapshot) && !(other.Snapshot.Time < selected.Snapshot?.Time)
            select $"Backups named {other.Facts.Name} with the identifier {other.Facts.Id} are skipped, "
                + $"because the manifest records {id}.";
        return selected with { Warnings = [.. selected.Warnings, .. others.Distinct()] };
    }

    public async Task<DatabaseSource> FindAsync(
        string role,
        IReadOnlyList<string> names,
        string? id,
        CancellationToken cancellationToken
    )
    {
        var all = DatabaseCatalog.Of(await context.SnapshotsAsync(cancellationToken));
        var selected = SelectBase(selector, all, names, id);
        var skip = $"To continue without it, add --skip {role}.";
        if (selected.Snapshot is not { } snapshot)
            return new(null, $"The vault has no usable base backup of database {role}. {skip}")
            {
                Warnings = selected.Warnings,
            };
        try
        {
            var chain = ChainOf(all, snapshot);
            var plan = await PlanAsync(chain, request =>
                new MemberSeed(new() { Name = role }, request).PlanAsync(cancellationToken)
            );
            var source = Describe(role, plan) with { Point = ExpectedPrimary.Of(plan, chain) };
            return source with { Warnings = [.. selected.Warnings, .. source.Warnings] };
        }
        catch (HoldfastException error) when (error.Kind != ErrorKind.Unavailable)
        {
            return new(null, $"Database {role} cannot be restored. {error.Message} Try another --as-of. {skip}");
        }
    }

    /// <summary>Returns the restore point of a database that is not a replicated role; null if it has none.</summary>
    public async Task<DatabaseWanted?> FindStandaloneAsync(
        string name,
        List<string> warnings,
        CancellationToken cancellationToken
    )
    {
        var all = DatabaseCatalog.Of(await context.SnapshotsAsync(cancellationToken));
        var selected = SelectBase(selector, all, [name], id: null);
        warnings.AddRange(selected.Warnings);
        if (selected.Snapshot is not { } snapshot)
            return null;
        var facts = DatabaseFacts.Of(snapshot)!;
        var point = new DatabaseWanted(name, facts.Id, Base: snapshot.Id, ReplaceSource: !mapping.IsRehearsal)
        {
            AcceptStatements = AcceptsStatements,
        };
        var chain = ChainOf(all, snapshot);
        if (facts.Engine != PostgresEngine.EngineName && chain.TrueForAll(entry => entry.IsBase))
            return point;
        try
        {
            var plan = await PlanAsync(chain, request =>
                DatabaseEngines.Create(facts.Engine, new() { Name = name }).RestoreAsync(request, cancellationToken)
            );
            var time = (plan.Target as RecoveryTarget.Moment)?.Time;
            var isPostgres = facts.Engine == PostgresEngine.EngineName;
            if (time is null && selector.AsOf is not null)
                warnings.Add($"The log of database {name} ends before --as-of, so it is replayed to its end.");
            return point with
            {
                Base = plan.Base.Snapshot.Id,
                Time = time,
                Timeline = isPostgres && inServiceAt is not null ? plan.Timeline : null,
                UntilSnapshot = isPostgres || inServiceAt is null ? null : chain[^1].Snapshot.Id,
            };
        }
        catch (HoldfastException error) when (error.Kind != ErrorKind.Unavailable)
        {
            warnings.Add($"Database {name} cannot be restored. {error.Message} Try another --as-of.");
            return null;
        }
    }

    private List<DatabaseSnapshot> ChainOf(IReadOnlyList<DatabaseSnapshot> all, Snapshot backup)
    {
        var facts = DatabaseFacts.Of(backup)!;
        var chain = DatabaseCatalog.ChainOf(all, facts.Name, facts.Id);
        return [.. chain.Where(one => one.IsBase ? selector.Accepts(one.Snapshot) : IsOnBranch(one.Snapshot))];

        // A binary log has no timelines that would tell the log of a rebuilt server from that of the lost one.
        bool IsOnBranch(Snapshot log) =>
            facts.Engine == PostgresEngine.EngineName || inServiceAt is null || !selector.IsOfOtherCluster(log);
    }

    private async Task<T> PlanAsync<T>(List<DatabaseSnapshot> chain, Func<DatabaseRestoreRequest, Task<T>> plan)
    {
        var latest = new DatabaseRestoreRequest
        {
            Vault = context.Vault,
            Chain = chain,
            Folder = "/nonexistent/data",
            Target = RecoveryTarget.Latest with { InServiceAt = inServiceAt },
            DryRun = true,
        };
        try
        {
            return await plan(
                selector.AsOf is { } time
                    ? latest with
                    {
                        Target = new RecoveryTarget.Moment(time) { InServiceAt = time },
                    }
                    : latest
            );
        }
        catch (HoldfastException error) when (error.Code == "database.target-too-late")
        {
            return await plan(latest); // All of its WAL is older than --as-of.
        }
    }

    private DatabaseSource Describe(string role, PostgresRestorePlan plan)
    {
        var (snapshot, facts) = (plan.Snapshot.Snapshot, plan.Snapshot.Facts);
        Dictionary<string, string> restore = new()
        {
            [RestoreSource.Vault] = mapping.Vault.Location,
            [RestoreSource.PasswordFile] = mapping.Vault.PasswordFile,
            [RestoreSource.Database] = facts.Name,
            [RestoreSource.Id] = facts.Id,
            [RestoreSource.Base] = snapshot.Id,
            [RestoreSource.ReplaceSource] = mapping.IsRehearsal ? "off" : "on",
        };
        if (inServiceAt is not null)
            restore[RestoreSource.Timeline] = plan.Timeline.Timeline.ToString(CultureInfo.InvariantCulture);
        var end = plan.Log.Select(file => file.WrittenAt).Append(plan.Base.StopTime).Max();
        if (plan.Target is RecoveryTarget.Moment moment)
        {
            end = moment.Time;
            restore[RestoreSource.TargetTime] = end.ToString("O", CultureInfo.InvariantCulture);
        }

        return new(restore)
        {
            Snapshots =
            [
                new(
                    snapshot.LastingId,
                    role,
                    "database",
                    snapshot.Hostname,
                    snapshot.Time,
                    snapshot.Facts.UsedBytes ?? 0
                ),
            ],
            Warnings = [$"Database {role} replays its WAL until {Phrases.Instant(end)}. Later commits are lost."],
        };
    }
}
