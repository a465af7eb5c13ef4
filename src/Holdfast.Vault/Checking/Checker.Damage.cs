using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Indexes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Checking;

/// <content>Works out what the damaged files mean for the snapshots, and what is already healed.</content>
public sealed partial class Checker
{
    private readonly HashSet<BlobId> _missingPacks = [];
    private readonly ConcurrentBag<BlobId> _damagedPacks = [];
    private readonly ConcurrentBag<BlobId> _unreadablePacks = [];
    private readonly ConcurrentBag<BlobId> _verifiedPacks = [];
    private readonly ConcurrentBag<PackedBlob> _damagedCopies = [];
    private readonly ConcurrentBag<VaultFile> _damagedFiles = [];
    private readonly ConcurrentDictionary<BlobHandle, bool> _unavailable = [];
    private DamageRecords _known = DamageRecords.None;

    private async Task LoadRecordsAsync(CancellationToken token)
    {
        _known = await DamageRecords.LoadAsync(vault, token);
        foreach (var pack in _known.Damage.LostPacks)
            vault.Evict(new(VaultFileKind.Pack, pack.ToString()));
        foreach (var id in VaultDamage.IdsOf(_known.Damage.IndexFiles))
            vault.Evict(new(VaultFileKind.Index, id.ToString()));
    }

    private void AddDamaged(VaultFile file, VaultProblem problem)
    {
        _damagedFiles.Add(file);
        Add(problem);
    }

    /// <returns>Whether the pack is intact.</returns>
    private async Task<bool> VerifyAsync(BlobId pack, long length, PackedBlob[] blobs, CancellationToken token)
    {
        List<PackedBlob> damaged = [];
        var problems = await PackVerifier.VerifyAsync(vault, pack, length, blobs, damaged, token);
        foreach (var problem in problems)
            Add(problem);
        _verifiedPacks.Add(pack);
        damaged.ForEach(_damagedCopies.Add);
        if (damaged.Count > 0 || problems.Any(problem => problem.Code == "check.pack-damaged"))
            _damagedPacks.Add(pack);
        else if (problems.Count > 0)
            _unreadablePacks.Add(pack);
        return problems.Count == 0;
    }

    // A record is never believed or dropped unread, so a check that reads nothing else still gives a true verdict.
    private async Task VerifySuspectsAsync(
        IReadOnlyDictionary<BlobId, long> packs,
        CheckOptions options,
        CancellationToken token
    )
    {
        HashSet<BlobId> suspects =
        [
            .. _known.Damage.LostPacks,
            .. _damagedPacks,
            .. _unavailable.Keys.SelectMany(blob => vault.Index.FindAll(blob.Kind, blob.Id), (_, copy) => copy.Pack),
            .. FindSubstitutes(),
            .. options.AlsoRead,
        ];
        suspects.ExceptWith(_verifiedPacks);
        suspects.RemoveWhere(pack => !packs.ContainsKey(pack));
        await Parallel.ForEachAsync(EntriesOf(suspects).GroupBy(blob => blob.Pack), token, async (pack, stop) =>
            await VerifyAsync(pack.Key, packs[pack.Key], [.. pack], stop)
        );
    }

    /// <summary>The packs whose duplicates stand in for newly lost packs.</summary>
    private IEnumerable<BlobId> FindSubstitutes()
    {
        var lost = _missingPacks.Concat(_damagedPacks);
        vault.Index.SetLost(lost);
        foreach (var blob in EntriesOf([.. lost.Except(_known.Damage.LostPacks)]))
        {
            if (vault.Index.TryFindIntact(blob.Kind, blob.Id, out var copy))
                yield return copy.Pack;
        }
    }

    private IEnumerable<PackedBlob> EntriesOf(HashSet<BlobId> packs) =>
        packs.Count == 0 ? [] : IndexEntries.Once(vault.Index).Where(blob => packs.Contains(blob.Pack));

    private async Task<CheckReport> AssessAsync(
        CheckReport report,
        IReadOnlyList<Snapshot> snapshots,
        CancellationToken token
    )
    {
        HashSet<BlobId> badPacks = [.. _missingPacks, .. _damagedPacks];
        vault.Index.SetLost(badPacks);
        var atRisk = EntriesOf(badPacks)
            .Where(blob => _used[vault.Index.PositionOf(blob.Kind, blob.Id)] && !vault.CanReuse(blob.Kind, blob.Id))
            .ToList();
        HashSet<BlobHandle> needed = [.. _unavailable.Keys, .. atRisk.Select(HandleOf)];
        var readable = atRisk.Where(blob => !_missingPacks.Contains(blob.Pack)).Except(_damagedCopies);
        var lost = needed.Except(readable.Select(HandleOf)).ToHashSet();
        var losses =
            lost.Count == 0 && _badTrees.IsEmpty ? [] : await new LossFinder(vault, lost).FindAsync(snapshots, token);
        foreach (var (snapshot, _) in losses)
            Add(Problems.SnapshotAffected(snapshot, _unlisted.Count > 0 && !_badTrees.IsEmpty));

        var replaced = await FindReplacedSnapshotsAsync(snapshots, token);
        var healed = FindHealedFiles(badPacks.Except(atRisk.Select(blob => blob.Pack)), replaced);
        var problems = _problems
            .Where(problem => !healed.Contains(problem.File))
            .Concat(healed.Select(Problems.Healed));
        report = report with { Problems = [.. problems.OrderByDescending(problem => problem.Kind)] };
        return report with
        {
            Losses = [.. losses.Select(one => one.Loss)],
            Known = _known,
            Damage = DamageOf([.. report.Errors().Where(error => !Problems.IsRefusal(error))], snapshots) with
            {
                ReplacedSnapshots = [.. replaced],
            },
            RefusedPacks = [.. _unreadablePacks],
            Needed = needed,
            DamagedSnapshots = [.. DamagedFiles(VaultFileKind.Snapshot)],
        };

        static BlobHandle HandleOf(PackedBlob blob) => new(blob.Kind, blob.Id);
    }

    // Damage that is not on record is an error even if no snapshot needs the file, because the next backup might.
    private HashSet<string> FindHealedFiles(IEnumerable<BlobId> unneededPacks, IEnumerable<string> replacedSnapshots)
    {
        var indexFiles = _unavailable.IsEmpty ? DamagedFiles(VaultFileKind.Index) : [];
        return
        [
            .. unneededPacks.Intersect(_known.Damage.LostPacks).Select(pack => $"data/{pack}"),
            .. indexFiles.Intersect(_known.Damage.IndexFiles).Select(name => $"index/{name}"),
            .. replacedSnapshots.Select(name => $"snapshots/{name}"),
        ];
    }

    private async Task<List<string>> FindReplacedSnapshotsAsync(
        IReadOnlyList<Snapshot> readable,
        CancellationToken token
    )
    {
        if (_known.Damage.ReplacedSnapshots.IsEmpty)
            return [];
        var files = await vault.Backend.ListIdsAsync(VaultFileKind.Snapshot, token);
        files.IntersectWith(VaultDamage.IdsOf(_known.Damage.ReplacedSnapshots));
        return [.. VaultDamage.NamesOf(files).Except(readable.Select(snapshot => snapshot.Id))];
    }

    private VaultDamage DamageOf(IReadOnlyList<VaultProblem> errors, IReadOnlyList<Snapshot> snapshots)
    {
        var tests = _known.Damage.FailedTests;
        return new()
        {
            Errors = errors.Count,
            Found = errors.Count == 0 ? null : _known.Damage.Found ?? time.GetUtcNow(),
            Summary = errors.Select(error => $"{error.File}: {error.Message}").Min(StringComparer.Ordinal),
            MissingPacks = VaultDamage.NamesOf(_missingPacks),
            DamagedPacks = VaultDamage.NamesOf(_damagedPacks),
            IndexFiles = [.. DamagedFiles(VaultFileKind.Index)],
            FailedTests = tests.RemoveRange(tests.Keys.Except(snapshots.Select(snapshot => snapshot.Id))),
        };
    }

    private IEnumerable<string> DamagedFiles(VaultFileKind kind) =>
        _damagedFiles.Where(file => file.Kind == kind).Select(file => file.Name);
}
