using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>Examines the entries of one directory, without allocating a path for each.</summary>
internal sealed class EntryExaminer(LinuxPath directory) : IDisposable
{
    private Descriptor? _open;
    private byte[] _pathMemory = [];

    /// <summary>Returns null on an error, which the walk then meets and reports.</summary>
    public SeenEntry? TryExamine(string name)
    {
        try
        {
            // Resolving the whole path would take as long as the call itself.
            _open ??= Descriptor.OpenAt(
                LibC.AtCurrentDirectory,
                directory.Terminated,
                LibC.PathOnly | LibC.Directory,
                0
            );
            var path = directory.Child(name, ref _pathMemory);
            var stat = FileStat.Of(_open.Number, path[(path.LastIndexOf((byte)'/') + 1)..]);
            return new(stat, stat.Type == NodeType.File ? ExtendedAttributes.Of(path) : null);
        }
        catch (LinuxError)
        {
            return null;
        }
    }

    /// <summary>Closes the directory until the next entry, so that a deep tree does not use up descriptors.</summary>
    public void Release()
    {
        _open?.Dispose();
        _open = null;
    }

    public void Dispose() => Release();
}
