using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Mutual exclusion by file. Files share a fixed number of locks, which are taken in one order.</summary>
internal sealed class FileLocks
{
    private readonly Lock[] _locks = [.. Enumerable.Range(0, 1024).Select(_ => new Lock())];

    public Lock this[FileId file] => _locks[IndexOf(file)];

    public Scope Enter(IEnumerable<FileId> files)
    {
        Lock[] held = [.. files.Select(IndexOf).Order().Select(index => _locks[index])];
        Array.ForEach(held, one => one.Enter());
        return new(held);
    }

    private int IndexOf(FileId file) => (int)(file.Signature % (ulong)_locks.Length);

    public readonly struct Scope(Lock[] held) : IDisposable
    {
        public void Dispose() => Array.ForEach(held, one => one.Exit());
    }
}
