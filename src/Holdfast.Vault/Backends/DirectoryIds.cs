using System.IO.Enumeration;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Backends;

/// <summary>Reads the names of a directory's vault files, without a system call or an allocation for each.</summary>
internal sealed class DirectoryIds : FileSystemEnumerator<string>
{
    private readonly HashSet<BlobId> _found;

    // By default, a directory that may not be read would look empty.
    private DirectoryIds(string directory, HashSet<BlobId> found)
        : base(directory, new() { IgnoreInaccessible = false, AttributesToSkip = FileAttributes.None }) =>
        _found = found;

    public static void AddTo(HashSet<BlobId> found, string directory)
    {
        using var scan = new DirectoryIds(directory, found);
        scan.MoveNext(); // It includes no entry, so one call visits them all.
    }

    protected override bool ShouldIncludeEntry(ref FileSystemEntry entry)
    {
        if (!entry.IsDirectory && VaultLayout.IsName(entry.FileName) && BlobId.TryParse(entry.FileName, out var id))
            _found.Add(id);
        return false;
    }

    protected override string TransformEntry(ref FileSystemEntry entry) => entry.ToFullPath();
}
