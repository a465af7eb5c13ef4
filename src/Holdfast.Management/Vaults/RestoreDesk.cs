using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Hosting;
using Holdfast.Management.Jobs;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.Vaults;

/// <summary>What can be brought back from vaults, and bringing it back: a node says what that would do, and does it as a job.</summary>
internal sealed class RestoreDesk(AgentLink agent, VaultDesk vaults, JobDesk jobs, ClusterFollower follower, FormatGuard format)
{
    private const int MostChanges = 1000;

    // The only point of others is the end of a base backup.

    /// <summary>One folder of a snapshot.</summary>
    public async Task<IReadOnlyList<SnapshotFile>> FilesAsync(string vault, string snapshot, string path, InsideOptions? inside, CancellationToken cancellationToken) =>
    [
        .. (await vaults.LookAsync(ListingHelpers.ListFiles, vaults.Require(vault), null, new LookRequest(LookKind.Files, Snapshot: snapshot, Path: path) { Inside = await MayLookInsideAsync(inside, cancellationToken), InsideOptions = inside?.OrNull() }, cancellationToken))
            .Select(file => new SnapshotFile(file.Path[(file.Path.LastIndexOf('/') + 1)..], file.Type, file.Size, file.ModifiedAt, Convert.ToString(file.Mode, 8), $"{file.Uid}:{file.Gid}", file.Problem)),
    ];

    /// <summary>Reads a file out of a snapshot, or a folder as an archive.</summary>
    /// <returns>The node's answer, as it comes.</returns>
    /// <exception cref="HoldfastException">What the vault says.</exception>
    public async Task<HttpResponseMessage> ReadAsync(string name, string snapshot, string path,
        InsideOptions? inside, bool zip, Person by, CancellationToken cancellationToken)
    {
        var vault = vaults.Require(name);
        if (zip) await format.RequireAsync("A ZIP download", cancellationToken, DumpRequest.ZipSinceFormat);
        var request = new DumpRequest(vault.Location, vault.PasswordFile, snapshot, path)
        {
            Zip = zip, Inside = await MayLookInsideAsync(inside, cancellationToken), InsideOptions = inside?.OrNull(),
        };
        return await agent.OpenAsync(NodeVaultApi.Dump.At(vaults.NodeFor(vault)), request, cancellationToken, by.Caller);
    }

    /// <summary>Files in all snapshots of a vault.</summary>
    /// <param name="pattern">Names with <c>*</c> and <c>?</c>; with a slash, whole paths.</param>
    public async Task<IReadOnlyList<FoundFile>> FindAsync(string vault, string pattern, CancellationToken cancellationToken) =>
    [
        .. (await vaults.LookAsync(ListingHelpers.FindFiles, vaults.Require(vault), null, new LookRequest(LookKind.Find, Path: pattern), cancellationToken))
            .Select(file => new FoundFile(file.Snapshot!, file.Path, file.Type, file.Size, file.ModifiedAt,
                file.Consistency ?? Contracts.History.SnapshotRow.UnknownConsistency, file.SnapshotTime)),
    ];

    /// <summary>One page of a search by a part of a name.</summary>
    public async Task<FileSearchPage> SearchAsync(
        string name, string text, DateTimeOffset? until, CancellationToken cancellationToken)
    {
        var (vault, request) = (vaults.Require(name), new LookRequest(LookKind.Search, Path: text) { Until = until });
        try
        {
            return await vaults.LookAsync(ListingHelpers.SearchFiles, vault, null, request, cancellationToken);
        }
        catch (HoldfastException older) when (older.Code == "request.invalid")
        {
            throw new HoldfastException(ErrorKind.Invalid, "look.invalid",
                $"Node {vaults.NodeFor(vault)} cannot search vault {name} until it is upgraded.",
                "Use 'holdfast find' until then.", older);
        }
    }

    /// <summary>What differs between two snapshots of a vault.</summary>
    public async Task<IReadOnlyList<DifferentFile>> DifferencesAsync(string vault, string snapshot, string from, CancellationToken cancellationToken) =>
    [
        .. (await vaults.LookAsync(ListingHelpers.CompareSnapshots, vaults.Require(vault), null, new LookRequest(LookKind.Differences, Snapshot: snapshot, Other: from), cancellationToken)).Select(line => new DifferentFile(line.Kind, line.Path)),
    ];

    /// <summary>What the snapshots of a vault hold, and take in it.</summary>
    public async Task<VaultFigures> FiguresAsync(string vault, CancellationToken cancellationToken)
    {
        var sum = await vaults.LookAsync(ListingHelpers.CountSnapshots, vaults.Require(vault), null, new LookRequest(LookKind.Statistics), cancellationToken);
        return new(sum.Snapshots, sum.RestoreBytes, sum.RestoreFiles, sum.Blobs, sum.RawBytes, sum.UncompressedBytes);
    }

    /// <summary>The databases in a vault, by name.</summary>
    public async Task<IReadOnlyList<DatabaseInVault>> DatabasesAsync(string vault, CancellationToken cancellationToken) =>
        Databases(await vaults.LookAsync(ListingHelpers.ListDatabases, vaults.Require(vault), null,
            new LookRequest(LookKind.Databases) { NewestWalOnly = true }, cancellationToken));

    /// <summary>Says what a restore would do, or has a node do it as a job of its own.</summary>
    /// <exception cref="HoldfastException">Code <c>restore.invalid</c>, or what the node says.</exception>
    public async Task<RestoreAnswer> RestoreAsync(RestoreAsked asked, Person by, CancellationToken cancellationToken)
    {
        var vault = vaults.Require(asked.Vault);
        RequirePlace(asked);
        await MayLookInsideAsync(asked.Inside ? asked.InsideOptions ?? new() : null, cancellationToken);
        if (asked.Database?.Gtid is not null)
            await format.RequireAsync("Recovery to a GTID", cancellationToken, EngineCapabilities.BinaryLogFormat);
        if (asked.Database?.AcceptStatements == true)
            await format.RequireAsync("acceptStatements", cancellationToken, DatabaseJob.AcceptStatementsFormat);
        if (asked.Database?.ChangesReplay() == true)
            await format.RequireAsync("Changing a replay", cancellationToken, DatabaseWanted.ReplayFormat);
        if (follower.Status?.Nodes.All(known => known.Name != NodeName.Normalize(asked.Node)) != false) throw Invalid($"node: there is no node '{asked.Node}'.", "GET /api/v1/nodes lists them.");
        if (asked.DryRun) return await PreviewAsync(vault, asked, cancellationToken);
        // What is missing for a database is known before anything is written: a job that can only fail is not begun.
        if (asked.Database is not null) await PreviewAsync(vault, asked, cancellationToken);
        return await BeginAsync(vault, asked, by, cancellationToken);
    }

    /// <summary>Refuses what names no place; and the root for a whole snapshot, because what lies there may be the machine itself.</summary>
    /// <exception cref="HoldfastException">Code <c>restore.invalid</c>.</exception>
    internal static void RequirePlace(RestoreAsked asked)
    {
        if (asked.Target is not { } target || !target.StartsWith('/')) throw Invalid("target: must be an absolute path.", "Use a separate directory, or / for the original location.");
        if (!asked.Inside && asked.InsideOptions?.OrNull() is not null) throw Invalid("insideOptions: needs inside.", "Nothing was changed.");
        if (asked.Inside && asked.Database is not null) throw Invalid("inside: cannot be combined with database.", "Nothing was changed.");
        if (asked.Inside && !target.Contains('\0') && IsRoot(target)) throw Invalid("target: cannot be / for files inside an image.", "Use a separate directory, or the mount point of the image's file system.");
        if (asked.Database is { } database)
        {
            if (database.WhyNot() is { } reason) throw Invalid($"database.{reason.Field}: {reason.Reason}", "Nothing was changed.");
            if (asked.Snapshot is not null || asked.Paths is { Count: > 0 }) throw Invalid("database: cannot be combined with snapshot or paths.", "To select a base backup, use database.base.");
            if (asked.OwnershipByName is not null || asked.ReplaceSource)
                throw Invalid("database: cannot be combined with ownershipByName or replaceSource.",
                    "Use database.replaceSource.");
            if (target == "/") throw Invalid("target: cannot be / for a database.", "Use a new or empty directory, or a new file for a dump.");
            return;
        }

        if (string.IsNullOrEmpty(asked.Snapshot)) throw Invalid("snapshot: is missing.", "GET /api/v1/snapshots lists them.");
        if (asked.Paths?.FirstOrDefault(path => !path.StartsWith('/') || path.Contains('\0') || IsRoot(path)) is { } bad) throw Invalid($"paths: '{bad}' must be an absolute path other than /.", "Use paths as the snapshot lists them, such as /srv/data.");
        if (target.Contains('\0')) throw Invalid("target: contains a zero byte.", "Nothing was changed.");
        if (IsRoot(target) && asked.Paths is not { Count: > 0 }) throw Invalid("target: / requires paths.", "Select the paths to restore in place, or restore the whole snapshot to a separate directory.");
    }

    /// <summary>The databases that backups are of.</summary>
    internal static IReadOnlyList<DatabaseInVault> Databases(IEnumerable<DatabaseBackupInfo> backups) =>
    [
        .. from backup in backups
           where backup is not { Type: "log", Bytes: 0 } // A restore reserves its timeline with an empty WAL snapshot.
           group backup by (backup.Database, backup.Engine, backup.Id) into all
           orderby all.Key.Database, all.Max(backup => backup.Time) descending
           select new DatabaseInVault(all.Key.Database, all.Key.Engine, all.Key.Id, all.Max(backup => backup.Time),
               EngineCapabilities.Find(all.Key.Engine)?.UsesSpool == true || all.Any(backup => backup.Type == "log"),
               [.. all.Where(backup => backup.Type != "log").OrderByDescending(backup => backup.Time).Select(backup => new DatabaseBase(backup.Snapshot, backup.Time, backup.Bytes, backup.Consistency ?? Contracts.History.SnapshotRow.UnknownConsistency))],
               [.. all.SelectMany(backup => backup.Warnings ?? [])]),
    ];

    // An older node would ignore the field, and return or restore the image's own files.
    private async Task<bool> MayLookInsideAsync(InsideOptions? inside, CancellationToken cancellationToken)
    {
        if (inside?.FindProblem() is { } problem) throw Invalid(problem, "Nothing was changed.");
        if (inside is not null) await format.RequireAsync("Access to files inside an image", cancellationToken);
        if (inside?.OrNull() is not null) await format.RequireAsync("Naming other disks, a LUKS key or an image format", cancellationToken, InsideOptions.SinceFormat);
        return inside is not null;
    }

    private async Task<RestoreAnswer> PreviewAsync(VaultRecord vault, RestoreAsked asked, CancellationToken cancellationToken)
    {
        var told = await vaults.LookAsync(vault, asked.Node, JobOf(vault, asked).ToPreview(), cancellationToken);
        if (asked.Database is { Only: null })
            return DatabasePreview.Of(asked, LookOutput.Read(PreviewHelpers.PreviewDatabaseRestore, told));
        if (asked.Database is not null)
            return DatabasePreview.Of(asked, LookOutput.Read(PreviewHelpers.PreviewDatabaseDump, told));

        var (actions, _, summary) = LookOutput.Read(PreviewHelpers.PreviewRestore, told);
        if (summary.RelativeSources is { } relative) RefuseRelativeSources(asked.Paths ?? [], relative);
        // Overwrites come first, so that the limit cannot hide them.
        var steps = actions.OrderBy(line => line.Action != "update").Select(line => new RestoreStep(line.Path, line.Action, line.Bytes)).ToList();
        var missing = (asked.Paths ?? []).Where(path => summary.Unmatched?.Contains(PatternOf(path)) == true).ToList();
        List<string> warnings = [.. summary.TargetWarnings ?? []];
        if (summary is { Incomplete: true }) warnings.Add("The snapshot is incomplete: its backup missed some data.");
        if (missing.Count > 0) warnings.Add($"Not in the snapshot: {string.Join(", ", missing)}.");
        var reason = string.Join(' ', warnings.Append("Nothing was changed."));
        return new RestoreAnswer(null, null, reason, [.. steps.Take(MostChanges)],
            new Dictionary<string, long>
            {
                ["files"] = summary.FilesRestored, ["bytes"] = summary.BytesRestored, ["deleted"] = summary.Deleted,
                ["overwritten"] = steps.Count(step => step.Action == "update"),
            }, Notes: [], Warnings: warnings);
    }

    /// <summary>A source that was backed up as <c>data</c> would land in <c>/data</c>, not in its original location.</summary>
    private static void RefuseRelativeSources(IReadOnlyList<string> selected, IReadOnlyDictionary<string, string> sources)
    {
        foreach (var (location, source) in sources)
        {
            if (!selected.Any(path => IsIn(path, location) || IsIn(location, path))) continue;
            throw Invalid(
                $"target: {source} was backed up by a relative path and would be restored to {location}, not to its original location.",
                "Restore to a separate directory. To restore in place, enter the directory that the backup was run in.");
        }

        static bool IsIn(string path, string directory) => $"{path}/".StartsWith($"{directory.TrimEnd('/')}/", StringComparison.Ordinal);
    }

    private async Task<RestoreAnswer> BeginAsync(VaultRecord vault, RestoreAsked asked, Person by, CancellationToken cancellationToken)
    {
        var restore = JobOf(vault, asked);
        if (restore is { Database: null, Overwrite: false } && await IsCheckedForOlderNodeAsync(vault, asked, cancellationToken)) restore = restore with { Overwrite = true };
        var (operation, job) = await jobs.BeginAsync("restore", asked.Node, restore, by, cancellationToken);
        return new RestoreAnswer(operation, job, $"Restore job {job} started on {asked.Node}.");
    }

    /// <summary>A node of record format 1 cannot refuse to overwrite, so its dry run decides. False for other nodes.</summary>
    /// <exception cref="HoldfastException">Code <c>restore.would-overwrite</c>.</exception>
    private async Task<bool> IsCheckedForOlderNodeAsync(VaultRecord vault, RestoreAsked asked, CancellationToken cancellationToken)
    {
        var upgrade = await agent.CallAsync(UpgradeApi.Get, cancellationToken);
        if (upgrade.Format >= 2 || upgrade.Nodes.Any(node => node.Node == asked.Node && node.Format >= 2)) return false;

        const string Hint = "Choose an empty directory, or set overwrite to true.";
        try
        {
            if ((await PreviewAsync(vault, asked, cancellationToken)).Changes is not [{ Action: "update" } first, ..]) return true;
            throw new HoldfastException(ErrorKind.Conflict, "restore.would-overwrite", $"The restore would overwrite {asked.Target}{first.Path}. Nothing was changed.", Hint);
        }
        catch (HoldfastException unknown) when (unknown.Code is "usage.image-option" or "look.too-long" or "look.timeout")
        {
            throw new HoldfastException(ErrorKind.Conflict, "restore.would-overwrite", $"Node {asked.Node} cannot check this restore for overwrites until it is upgraded.",
                $"Check {asked.Target} yourself, then set overwrite to true.", unknown);
        }
    }

    private static RestoreJob JobOf(VaultRecord vault, RestoreAsked asked) =>
        new(vault.ToJobVault(), asked.Target, asked.Snapshot, [.. (asked.Paths ?? []).Select(PatternOf)],
            asked.Overwrite ?? IsRoot(asked.Target), asked.Database)
        {
            Inside = asked.Inside,
            InsideOptions = asked.InsideOptions?.OrNull(),
            OwnershipByName = asked.OwnershipByName,
            ReplaceSource = asked.ReplaceSource,
        };

    // Paths are literal, and nodes of every version take patterns.
    private static string PatternOf(string path) => string.Concat(path.Select(character => character is '\\' or '*' or '?' or '[' ? $"\\{character}" : $"{character}"));

    private static bool IsRoot(string path) => Path.GetFullPath(path) == "/";

    private static HoldfastException Invalid(string message, string hint) => new(ErrorKind.Invalid, "restore.invalid", message, hint);
}
