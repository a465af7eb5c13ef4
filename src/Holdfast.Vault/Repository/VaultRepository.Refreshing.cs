using Holdfast.Vault.Backends;
using Holdfast.Vault.Healing;

namespace Holdfast.Vault.Repository;

public sealed partial class VaultRepository
{
    private readonly Lock _refreshLock = new();
    private Task _refresh = Task.CompletedTask;
    private HashSet<string>? _refreshedFiles;
    private List<string> _damagedFiles = [];
    private int _indexGeneration;

    /// <summary>Gets a number that changes whenever <see cref="RefreshIndexAsync"/> has replaced the index.</summary>
    public int IndexGeneration => Volatile.Read(ref _indexGeneration);

    /// <summary>
    /// Reads the index again if its files have changed or a damaged one was restored. Unlike
    /// <see cref="LoadIndexAsync(CancellationToken)"/>, it is safe while other threads read blobs. Concurrent calls
    /// share one refresh. Not while blobs are being saved.
    /// </summary>
    public Task RefreshIndexAsync(CancellationToken cancellationToken)
    {
        lock (_refreshLock)
        {
            if (_refresh.IsCompleted)
                _refresh = Task.Run(ReplaceIndexAsync, CancellationToken.None);
            return _refresh.WaitAsync(cancellationToken);
        }
    }

    private async Task ReplaceIndexAsync()
    {
        _refreshedFiles ??= Index.GetFileNames();
        var files = await ListIndexFilesAsync(default);
        var names = files.Keys.ToHashSet();
        if (names.SetEquals(_refreshedFiles) && await FindRestoredFileAsync() is { } restored)
            _refreshedFiles.Remove(restored);

        // A running prune adds files for hours, so those that arrive during a second reading are left for later.
        var last = IndexGeneration + 2;
        while (IndexGeneration != last && !names.SetEquals(_refreshedFiles))
        {
            var fresh = Index.CreateEmpty();
            fresh.SetLost((await DamageRecords.LoadAsync(this, files, default)).Damage.LostPacks);
            if (_indexCache is not null)
                fresh.SetTables(await _indexCache.OpenAsync(files, default));
            List<string> damaged = [];
            foreach (var name in files.Keys)
            {
                try
                {
                    fresh.Add(name, await LoadIndexFileAsync(new(VaultFileKind.Index, name), default, fresh.Add));
                }
                catch (HoldfastException error) when (VaultErrors.IsLoss(error))
                {
                    // The next listing shows whether a prune replaced it. A damaged file costs only its own blobs.
                    damaged.Add(name);
                }
            }

            // Prune writes the new index files before it removes the old ones, so a stable listing is complete.
            files = await ListIndexFilesAsync(default);
            if (names.IsSubsetOf(files.Keys))
            {
                Index.ReplaceWith(fresh);
                (_refreshedFiles, _damagedFiles) = (names, damaged);
                Interlocked.Increment(ref _indexGeneration);
            }
            else
            {
                fresh.Clear();
            }

            names = [.. files.Keys];
        }
    }

    private async Task<string?> FindRestoredFileAsync()
    {
        foreach (var name in _damagedFiles)
        {
            try
            {
                await LoadIndexFileAsync(new(VaultFileKind.Index, name), default);
                return name;
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                // Still damaged, so the whole index need not be read again.
            }
        }

        return null;
    }
}
