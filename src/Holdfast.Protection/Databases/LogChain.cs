using Holdfast.Protection.Backups;
using Holdfast.Vault.Appending;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>
/// The snapshots of one database name, as a log backup of any engine needs them: from the last run's summary while the
/// vault confirms it, and otherwise from a listing (ADR 138). The caller holds a lock.
/// </summary>
internal sealed class LogChain(VaultRepository vault, string engine, string name, TimeProvider time)
{
    private const long SmallLogBytes = 64 << 20;
    private const int LongChain = 50;

    // Only a listing shows what older releases have added, and each snapshot that was forgotten without a prune.
    private static readonly TimeSpan ListingInterval = TimeSpan.FromHours(1);

    private readonly SeriesCache _cache = new(vault, ChainSequence.SeriesOf(engine, name));
    private readonly AppendMarkers _markers = new(vault, ChainSequence.SeriesOf(engine, name));
    private string _writer = "";
    private DateTimeOffset _listedAt;
    private bool _hasIndex;

    public string Name => name;

    /// <summary>Gets the snapshots, oldest first. Their trees are meaningful only if <see cref="IsListed"/>.</summary>
    public List<DatabaseSnapshot> Entries { get; private set; } = [];

    public bool IsListed { get; private set; }

    /// <summary>Gets a warning if the listing found damage on record.</summary>
    public string? DamageWarning { get; private set; }

    /// <param name="writer">Describes the server. A summary that was saved for another description is not used.</param>
    public async Task OpenAsync(string writer, CancellationToken cancellationToken)
    {
        _writer = writer;
        if (_cache.Read() is { } summary && summary.Writer == writer)
        {
            (Entries, _listedAt) = ([.. DatabaseCatalog.Of(summary.Snapshots)], summary.ListedAt);
            if ((time.GetUtcNow() - _listedAt).Duration() < ListingInterval && await IsCurrentAsync(cancellationToken))
                return;
        }

        await ListAsync(cancellationToken);
    }

    /// <summary>Replaces the summary with the vault's snapshots.</summary>
    public async Task ListAsync(CancellationToken cancellationToken)
    {
        if (IsListed)
            return;
        _cache.Remove();
        _listedAt = time.GetUtcNow();
        var all = await DatabaseCatalog.ListAsync(vault, cancellationToken);
        (Entries, IsListed) = ([.. all.Where(entry => entry.Facts.Name == name && entry.Facts.Engine == engine)], true);
        if (await DamageRecords.LoadAsync(vault, cancellationToken) is { Damage: { Errors: > 0 } damage })
            DamageWarning =
                $"The vault is damaged ({damage.Summary}), so '{name}' may not be recoverable. "
                + "Run 'holdfast vault repair --from VAULT', or take a new base backup.";
    }

    /// <summary>Runs a check. A refusal counts only if a listing confirms it.</summary>
    public async Task<T> CheckAsync<T>(Func<T> check, CancellationToken cancellationToken)
    {
        try
        {
            return check();
        }
        catch (HoldfastException) when (!IsListed)
        {
            await ListAsync(cancellationToken);
            return check();
        }
    }

    /// <summary>Makes the files of all entries readable.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        await ListAsync(cancellationToken);
        if (!_hasIndex)
            await vault.LoadIndexAsync(cancellationToken);
        _hasIndex = true;
    }

    /// <summary>Call it before saving blobs. The run after a failed one lists, and reuses what was uploaded.</summary>
    /// <param name="bytes">The size of the log that will be saved.</param>
    public async Task BeginAppendAsync(long bytes, CancellationToken cancellationToken)
    {
        _cache.Remove();

        // A long chain has an index file for each recent run, which take longer to read than a little log to upload.
        if (_hasIndex || (IsListed && (bytes > SmallLogBytes || Entries.Count < LongChain)))
            await LoadAsync(cancellationToken);
        else
            vault.UnloadIndex();
    }

    /// <summary>Writes the next snapshot, and saves the summary for the next run.</summary>
    public async Task<DatabaseSnapshot> AppendAsync(
        DatabaseFacts facts,
        Func<DatabaseFacts, Snapshot> createSnapshot,
        SnapshotRecorder recorder,
        VaultLock held,
        CancellationToken cancellationToken
    )
    {
        var expected = ChainSequence.LastOf(Entries) + 1;
        facts = await ChainSequence.AssignAsync(vault, facts, Entries, cancellationToken);
        Entries.Add(new(await recorder.WriteAsync(vault, held, createSnapshot(facts), cancellationToken), facts));
        // A skipped number may belong to a snapshot that this run has not seen.
        if (ChainSequence.LastOf(Entries) == expected)
            SaveSummary();
        return Entries[^1];
    }

    /// <summary>Saves the summary after a run that stored nothing.</summary>
    public async Task EndIdleAsync(CancellationToken cancellationToken)
    {
        if (!IsListed || !_cache.IsEnabled)
            return;
        await _markers.EnsureAsync(ChainSequence.LastOf(Entries), cancellationToken);
        SaveSummary();
    }

    private void SaveSummary() =>
        _cache.Write(
            new(_writer, _listedAt, [.. Summarize(DatabaseEngines.LogRulesOf(engine)!).Select(entry => entry.Snapshot)])
        );

    // Keeps the first snapshot of each run and combines the others, so that the summary stays small.
    private IEnumerable<DatabaseSnapshot> Summarize(ILogRules rules) =>
        rules.Split(Entries, _ => "").SelectMany(run => run.Count <= 2 ? run : [run[0], rules.Combine(run[1..])]);

    // Retention that knows nothing of chains, such as restic's, removes the oldest log first.
    private async Task<bool> IsCurrentAsync(CancellationToken cancellationToken)
    {
        var newestBase = Entries.FindLastIndex(entry => entry.IsBase);
        var probes = Entries
            .Where((_, index) => index == newestBase || index == newestBase + 1 || index == Entries.Count - 1)
            .Select(entry => new VaultFile(VaultFileKind.Snapshot, entry.Snapshot.Id))
            .Select(async file => await vault.Backend.LengthAsync(file, cancellationToken) is not null)
            .Append(_markers.IsLastAsync(ChainSequence.LastOf(Entries), cancellationToken));
        return !(await Task.WhenAll(probes)).Contains(false);
    }
}
