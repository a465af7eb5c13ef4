using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.IndexCaching;
using Holdfast.Vault.Indexes;

namespace Holdfast.Vault.Repository;

/// <content>The part of the index that stays in the cache's tables.</content>
public sealed partial class VaultIndex
{
    private readonly List<PackedBlob> _found = [];
    private List<IndexTable> _tables = [];

    /// <summary>Gets what reads an index file in place of a damaged table. It returns null for a lost file.</summary>
    internal Func<VaultFile, IndexContents?>? ReadFile { get; init; }

    internal bool HasTables => _tables.Count > 0;

    internal HashSet<string> GetFileNames()
    {
        lock (_lock)
        {
            var cached = _tables.SelectMany(table => table.LiveFiles).Select(entry => entry.File.Name);
            return [.. _files.Select(file => file.Name), .. cached];
        }
    }

    /// <summary>Returns the tables, and the files and the number of the entries that are in memory.</summary>
    internal (List<IndexTable> Tables, List<IndexFile> Files, int Count) GetParts()
    {
        lock (_lock)
            return ([.. _tables], [.. _files], _blobs.Count);
    }

    /// <summary>Closes the present tables, and takes ownership of others.</summary>
    internal void SetTables(List<IndexTable> tables)
    {
        lock (_lock)
        {
            _tables.ForEach(table => table.Dispose());
            _tables = tables;
        }
    }

    /// <summary>The result is valid until the next call. The caller holds the lock.</summary>
    private List<PackedBlob> Find(BlobKind kind, BlobId id, bool all)
    {
        _found.Clear();
        for (var at = _blobs.Find(kind, id); at >= 0; at = _blobs.Next(at))
            _found.Add(Entry(at));
        foreach (var table in _tables)
        {
            try
            {
                if (all || _found.Count == 0)
                    table.Find(kind, id, _found);
            }
            catch (IOException)
            {
                MoveToMemory(table);
                return Find(kind, id, all);
            }
        }

        for (var at = 0; kind == BlobKind.Tree && at < _found.Count; at++)
            _treePacks.Add(_found[at].Pack);
        return _found;
    }

    private void MoveToMemory(IndexTable table)
    {
        foreach (var entry in table.LiveFiles)
        {
            if (ReadFile!(entry.File) is { } contents)
                Add(entry.File.Name, contents);
        }

        _tables.Remove(table);
        table.Dispose();
    }

    // A repair that saw only the part in memory would drop the packs of the rest.
    private T Whole<T>(T inMemory) =>
        HasTables ? throw new InvalidOperationException("Call LoadWholeIndexAsync to enumerate the index.") : inMemory;
}
