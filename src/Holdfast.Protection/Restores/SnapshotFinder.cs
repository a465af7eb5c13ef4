using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Finds the snapshot that a user named, in a vault whose index is loaded (ADR 99).</summary>
public sealed class SnapshotFinder
{
    private readonly IBlobSource _vault;
    private readonly SnapshotFilter _filter;
    private readonly SnapshotUse _use;
    private readonly LatestSnapshot _latest;
    private readonly HashSet<string> _unrelatedSources = [];
    private readonly Dictionary<(BlobId Tree, string Name), BlobId?> _subtrees = [];

    private SnapshotFinder(IBlobSource vault, IReadOnlyList<Snapshot> all, SnapshotFilter filter, SnapshotUse use)
    {
        (_vault, _filter, _use) = (vault, filter, use);
        _latest = new(all, filter, Directory);
    }

    private string Directory => ByteText.ToRecorded(_use.Directory);

    /// <summary>Finds it by its ID or as <c>latest</c>, and warns of what it lacks.</summary>
    /// <exception cref="HoldfastException">Codes <c>snapshot.*</c> and <c>restore.latest-*</c>.</exception>
    public static async Task<Snapshot> FindAsync(
        VaultRepository vault,
        SnapshotChoice choice,
        SnapshotFilter filter,
        SnapshotUse use,
        Action<string> warn,
        CancellationToken token
    )
    {
        var unreadable = VaultWarnings.LeftOut(warn);
        var snapshot = choice.IsLatest
            ? await FindLatestAsync(
                vault,
                await SnapshotFiles.ListAsync(vault, unreadable, token),
                filter,
                use,
                warn,
                token
            )
            : await SnapshotFiles.FindByIdAsync(vault, choice, unreadable, token);
        foreach (var warning in SnapshotDefects.Warnings(snapshot, use))
            warn(NameText.ForPeople(warning));
        return snapshot;
    }

    /// <summary>Finds <c>latest</c> among some snapshots.</summary>
    /// <inheritdoc cref="FindAsync" path="/exception"/>
    public static Task<Snapshot> FindLatestAsync(
        IBlobSource vault,
        IReadOnlyList<Snapshot> snapshots,
        SnapshotFilter filter,
        SnapshotUse use,
        Action<string> warn,
        CancellationToken token
    ) => new SnapshotFinder(vault, snapshots, filter, use).FindLatestAsync(warn, token);

    private static bool Overlap(string one, string other) => PathParts.IsIn(one, other) || PathParts.IsIn(other, one);

    private static bool SharePaths(Snapshot one, Snapshot other) =>
        one.Paths.Any(path => other.Paths.Any(theirs => Overlap(path, theirs)));

    private async Task<Snapshot> FindLatestAsync(Action<string> warn, CancellationToken token)
    {
        var selected = await SelectAsync(_ => true, token);
        if (selected is { Snapshot: null, Warnings: [] } && Directory.Length > 0 && _latest.Candidates.Any())
            throw new HoldfastException(
                ErrorKind.NotFound,
                "snapshot.path-not-found",
                NameText.ForPeople($"No matching snapshot has a directory '{_use.Directory}'."),
                "Search with 'holdfast find'. To restore one file, name its directory, and add --include."
            );
        if (selected.Snapshot is { } newest && NeedsLocalMachine(newest))
            selected = await SelectLocalAsync(newest, token) ?? selected;

        var snapshot = selected.Require(warn);
        if (!_use.IsInspection && HasDefect(snapshot))
        {
            var good = await SelectAsync(one => IsOfSameHistory(one) && IsBeforeChange(one) && !HasDefect(one), token);
            throw SnapshotDefects.Refusal(snapshot, _latest.IsSuspect(snapshot), good.Snapshot, _use);
        }

        // The directory was deleted before that backup.
        var later = _latest.Candidates.TakeWhile(one => one.Time > snapshot.Time);
        if (later.FirstOrDefault(one => IsOfSameHistory(one) && Covers(one) && _latest.Accepts(one)) is { } lacking)
            warn(
                NameText.ForPeople(
                    $"Snapshot {SnapshotSelector.Describe(lacking)} is skipped because it has no {_use.Directory}."
                )
            );
        return snapshot;

        bool IsOfSameHistory(Snapshot one) =>
            one.Hostname == snapshot.Hostname
            && SharePaths(one, snapshot)
            && MachineOf(one).IsSame(MachineOf(snapshot));
        bool IsBeforeChange(Snapshot one) =>
            !_latest.IsSuspect(snapshot) || one.Time <= snapshot.Facts.Suspicion!.Since;
    }

    private bool HasDefect(Snapshot snapshot) =>
        _latest.IsSuspect(snapshot) || SnapshotDefects.MissedSources(snapshot, _use).Any();

    private SnapshotMachine MachineOf(Snapshot snapshot) => SnapshotMachine.Of(snapshot, Directory, _filter.Cluster);

    private bool IsLocal(Snapshot snapshot) => MachineOf(snapshot).IsLocal(HostName.Current, _filter.Cluster);

    /// <summary>Whether another machine's files would go to their original path, or over existing ones.</summary>
    private bool NeedsLocalMachine(Snapshot newest)
    {
        if (_use.Target is not { } target || _filter is not { Hosts: [], Volumes: [] } || IsLocal(newest))
            return false;
        var top = BytePaths.Absolute(target);
        return top == PathParts.Clean("/" + _use.Directory)
            || (
                Directory.Length > 0 || !BytePaths.IsDirectory(top)
                    ? BytePaths.HasContent(top)
                    : Places().Any(BytePaths.HasContent)
            );

        // An image, and a source that was a relative path, land directly in the target.
        IEnumerable<string> Places() =>
            newest
                .Paths.SelectMany(path => (string[])[top + path, $"{top}/{Path.GetFileName(path)}"])
                .Concat((newest.Facts.Coverage?.Roots ?? []).Select(root => top + root.Location));
    }

    /// <returns>Null if only one machine has these files.</returns>
    private async Task<SelectedSnapshot?> SelectLocalAsync(Snapshot newest, CancellationToken token)
    {
        var machine = MachineOf(newest);
        var local = await SelectAsync(one => IsRival(one) && IsLocal(one), token);

        // Under one host name, they may be one history whose job has moved, and this machine's would be outdated.
        if (local.Snapshot is { } own && own.Hostname != newest.Hostname)
        {
            var note = $"Using this machine's snapshot {own.ShortId}, not the newer {newest.ShortId} of {machine}.";
            return local with { Warnings = [NameText.ForPeople(note), .. local.Warnings] };
        }

        if ((local.Snapshot ?? (await SelectAsync(IsRival, token)).Snapshot) is not { } rival)
            return null;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "restore.latest-ambiguous",
            NameText.ForPeople(
                $"Several machines have backed up {(Directory.Length > 0 ? _use.Directory : newest.Paths[0])}: "
                    + $"{machine} in snapshot {SnapshotSelector.Describe(newest)}, and {MachineOf(rival)} in snapshot "
                    + $"{SnapshotSelector.Describe(rival)}. Nothing was changed."
            ),
            NameText.ForPeople($"Name a snapshot by its ID, or a host, as in --host {newest.Hostname}.")
        );

        bool IsRival(Snapshot one) =>
            !MachineOf(one).IsSame(machine) && (Directory.Length > 0 || SharePaths(one, newest));
    }

    private async Task<SelectedSnapshot> SelectAsync(Func<Snapshot, bool> isWanted, CancellationToken token)
    {
        List<Snapshot> found = [];
        DateTimeOffset? accepted = null;
        foreach (var candidate in _latest.Candidates.TakeWhile(one => !(one.Time < accepted)).Where(isWanted))
        {
            if (!await HasDirectoryAsync(candidate, token))
                continue;
            found.Add(candidate);
            accepted ??= _latest.Accepts(candidate) ? candidate.Time : null;
        }

        return _latest.Select(found);
    }

    /// <summary>Whether the recorded paths say that the directory would be in the snapshot.</summary>
    private bool Covers(Snapshot snapshot) =>
        Directory.Length > 0
        && snapshot
            .Paths.Concat((snapshot.Facts.Coverage?.Roots ?? []).Select(root => root.Location))
            .Any(path => Overlap(path, Directory));

    private async Task<bool> HasDirectoryAsync(Snapshot snapshot, CancellationToken token)
    {
        // A backup that missed the directory counts, so that an older one is not taken silently.
        if (Directory.Length == 0 || SnapshotDefects.MissedSources(snapshot, new(_use.Directory)).Any())
            return true;
        if (Covers(snapshot))
            return await IsInTreeAsync(snapshot.Tree, token);

        // Only the tree tells where a relative path went. One look serves for all backups of the same sources.
        var sources = string.Join('\0', snapshot.Paths.Prepend(snapshot.Hostname));
        if (!_unrelatedSources.Contains(sources) && await IsInTreeAsync(snapshot.Tree, token))
            return true;
        _unrelatedSources.Add(sources);
        return false;
    }

    private async Task<bool> IsInTreeAsync(BlobId tree, CancellationToken token)
    {
        try
        {
            foreach (var name in _use.Directory.Split('/', StringSplitOptions.RemoveEmptyEntries))
            {
                if (!_subtrees.TryGetValue((tree, name), out var subtree))
                    _subtrees[(tree, name)] = subtree = (await Tree.LoadAsync(_vault, tree, token))
                        .FindListed(name)
                        ?.Subtree;
                if (subtree is null)
                    return false;
                tree = subtree.Value;
            }

            return true;
        }
        catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
        {
            return true; // Its reader reports the damage.
        }
    }
}
