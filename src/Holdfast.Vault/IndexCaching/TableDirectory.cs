using Holdfast.Linux.Files;
using Holdfast.Vault.Backends;

namespace Holdfast.Vault.IndexCaching;

/// <summary>The directory of one vault's tables, in the index cache or the snapshot cache.</summary>
/// <param name="root">Its parent, which also has the directories of other vaults.</param>
internal sealed class TableDirectory(string root, string vaultId, long reservedBytes, TimeProvider time)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan UnusedLifetime = TimeSpan.FromDays(45);

    public string Path { get; } = System.IO.Path.Join(root, vaultId);

    /// <summary>Creates it, and locks it for an update. Returns null if another process has the lock.</summary>
    public IDisposable? TryLock()
    {
        Directory.CreateDirectory(Path, OwnerOnly);
        return AdvisoryLock.TryAcquireDirectory(Path);
    }

    /// <summary>Deletes all files but these, and the directories of vaults that are no longer used.</summary>
    public void RemoveUnused(IEnumerable<string> tables)
    {
        foreach (var path in Directory.GetFiles(Path).Except(tables))
            File.Delete(path);
        var now = time.GetUtcNow().UtcDateTime;
        Directory.SetLastWriteTimeUtc(Path, now);
        foreach (var other in new DirectoryInfo(root).GetDirectories())
        {
            if (VaultLayout.IsName(other.Name) && now - other.LastWriteTimeUtc > UnusedLifetime)
                IndexCache.Try(() => other.Delete(recursive: true));
        }
    }

    public void RequireSpace(long bytes)
    {
        if (new DriveInfo(Path).AvailableFreeSpace - bytes < reservedBytes)
            throw new IOException($"{Path} has too little free space.");
    }
}
