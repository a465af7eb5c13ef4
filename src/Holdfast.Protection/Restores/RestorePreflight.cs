using Holdfast.Protection.Backups;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Databases.Files;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>
/// Refuses a restore that would do harm, before it writes anything. Recoveries make their own checks.
/// </summary>
/// <param name="Directory">The directory of the snapshot that is restored; empty for all of it.</param>
/// <param name="Target">Where its files will be used.</param>
public sealed record RestorePreflight(Snapshot Snapshot, string Directory, string Target)
{
    /// <summary>Gets whether the user has chosen between the names and the numbers of owners.</summary>
    public bool HasChosenOwners { get; init; }

    /// <summary>Gets whether a PostgreSQL at another path keeps its links and settings.</summary>
    public bool ReplacesSource { get; init; }

    public LocalCluster? Cluster { get; init; }

    /// <inheritdoc cref="RunAsync(IRestoreSource, RestoreRequest, Action{string}, CancellationToken)"/>
    public async Task<RestoreRequest> RunAsync(
        VaultRepository vault,
        RestoreRequest request,
        Action<string> warn,
        CancellationToken token
    )
    {
        // Its accounts and its paths come with it.
        var isWholeMachine =
            (Snapshot.Facts.IsMachine || Snapshot.Paths.Contains("/"))
            && Directory.Trim('/').Length == 0
            && !request.Selection.HasIncludes;
        var machine = SnapshotMachine.Of(Snapshot, ByteText.ToRecorded(new SnapshotUse(Directory).Directory), Cluster);
        var checksOwners =
            Environment.IsPrivilegedProcess && !HasChosenOwners && !isWholeMachine && !machine.IsRoleOf(Cluster);
        var accounts = checksOwners ? new AccountMap(Snapshot.Facts) : null;
        var roots = new SourceRoots(vault, Snapshot);
        if (request.TargetAccess is not null && await roots.FindAsync(Directory, token) is { } top)
            accounts?.Apply(top);

        HashSet<BlobId> cold = request.DryRun ? await ArchivedPacks.ListColdAsync(vault, token) : [],
            needed = [];
        Action<Node>? onFile = cold.Count == 0 ? null : NotePacks;
        var (source, survey) = await SurveyAsync(new VaultRestoreSource(vault), request, accounts, onFile, token);
        if (await ArchivedPacks.FindAsync(vault, needed, token) is { } archived)
            throw archived;
        if (accounts?.DescribeConflicts(machine.IsLocal(HostName.Current, Cluster)) is { } conflicts)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.owner-conflict",
                $"The restore would give files to other accounts: {conflicts}. Nothing was changed.",
                "Add --ownership-by-name to find the owners by name, or --numeric-owners to keep the numbers. "
                    + "In a job, resource or request, turn ownership by name on or off."
            );

        request = request with { Prepared = source };
        return ReplacesSource || isWholeMachine || survey.PostgresDirectories.Count == 0
            ? request
            : await new PostgresCopies(this, request, await roots.ListAsync(token)).IsolateAsync(survey, warn, token);

        void NotePacks(Node file)
        {
            foreach (var id in file.Content ?? [])
            {
                if (vault.Index.TryFind(BlobKind.Data, id, out var blob) && cold.Contains(blob.Pack))
                    needed.Add(blob.Pack);
            }
        }
    }

    /// <summary>
    /// Checks a request, and returns the one to run. The files inside an image have no names of owners.
    /// </summary>
    /// <exception cref="HoldfastException">
    /// Codes <c>restore.database-running</c>, <c>restore.owner-conflict</c> and <c>restore.database-link</c>.
    /// </exception>
    public async Task<RestoreRequest> RunAsync(
        IRestoreSource image,
        RestoreRequest request,
        Action<string> warn,
        CancellationToken token
    )
    {
        var (source, survey) = await SurveyAsync(image, request, accounts: null, onEntry: null, token);
        request = request with { Prepared = source };
        return ReplacesSource ? request : await new PostgresCopies(this, request, []).IsolateAsync(survey, warn, token);
    }

    private static async Task<(PreparedSource, RestoreSurvey)> SurveyAsync(
        IRestoreSource vault,
        RestoreRequest request,
        AccountMap? accounts,
        Action<Node>? onEntry,
        CancellationToken token
    )
    {
        request.Selection.Validate();
        var (source, databases) = (new PreparedSource(vault), new RunningDatabaseGuard(request.Target));
        var survey = new RestoreSurvey(source, request.Selection, accounts, databases) { OnEntry = onEntry };
        await survey.VisitAsync("/", request.Tree, token);
        databases.RequireNoDeletion(request);
        if (request is { DeleteIn: null, Overwrite: OverwriteMode.Always or OverwriteMode.IfChanged })
            RequireNoLaterWal(survey, request);
        return (source, survey);
    }

    /// <summary>
    /// PostgreSQL would replay such WAL on the restored files, so that they are not those of the snapshot.
    /// </summary>
    private static void RequireNoLaterWal(RestoreSurvey survey, RestoreRequest request)
    {
        foreach (var (path, tree) in survey.WalDirectories)
        {
            var directory = request.Target.TrimEnd('/') + path;
            if (
                PostgresPart
                    .Entries(directory)
                    .Exists(name =>
                        name.Length == 24
                        && name.All(char.IsAsciiHexDigit)
                        && tree.Find(name) is null
                        && request.Selection.Select(SnapshotPaths.Join(path, name)).IsSelected
                    )
            )
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "restore.database-mixed",
                    NameText.ForPeople(
                        $"{directory} has WAL files that the snapshot lacks, and PostgreSQL would apply them to the "
                            + "restored database. Nothing was changed."
                    ),
                    "Add --delete to remove them, or restore to an empty directory."
                );
        }
    }
}
