using System.Text.Json;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Locks;

/// <summary>The lock files of a vault.</summary>
internal static class LockFiles
{
    private const int MaxListings = 5;

    /// <summary>Reads the locks that can be read.</summary>
    public static async Task<IReadOnlyList<(string Name, LockRecord Record)>> ListAsync(VaultRepository vault, CancellationToken cancellationToken) =>
        (await ScanAsync(vault, cancellationToken)).Locks;

    /// <summary>Reads all locks and names the unreadable ones. An empty file is a failed upload, not a lock.</summary>
    public static async Task<(List<(string Name, LockRecord Record)> Locks, List<VaultFile> Unreadable)> ScanAsync(
        VaultRepository vault, CancellationToken cancellationToken)
    {
        // A lock that vanishes after the listing may have been refreshed under a new name, so list again.
        for (var listing = 1; ; listing++)
        {
            List<(string, LockRecord)> locks = [];
            List<VaultFile> unreadable = [];
            await foreach (var entry in vault.Backend.ListAsync(VaultFileKind.Lock, cancellationToken))
            {
                if (entry.Length == 0) continue;
                if (await TryLoadAsync(vault, entry.File, cancellationToken) is { } record) locks.Add((entry.File.Name, record));
                else unreadable.Add(entry.File);
            }

            if (unreadable.Count == 0 || listing == MaxListings) return (locks, unreadable);
        }
    }

    /// <summary>Reads one lock; null if it is missing or damaged.</summary>
    public static async Task<LockRecord?> TryLoadAsync(VaultRepository vault, VaultFile file, CancellationToken token)
    {
        try
        {
            return JsonSerializer.Deserialize(await vault.LoadUnpackedAsync(file, token), LockJsonContext.Default.LockRecord);
        }
        catch (Exception error) when (error is JsonException || (error is HoldfastException known && VaultErrors.IsLoss(known)))
        {
            return null;
        }
    }

    public static Task<string> SaveAsync(VaultRepository vault, LockRecord record, CancellationToken cancellationToken) =>
        vault.SaveUnpackedAsync(VaultFileKind.Lock, JsonSerializer.SerializeToUtf8Bytes(record, LockJsonContext.Default.LockRecord), cancellationToken);

    public static Task RemoveAsync(VaultRepository vault, string name, CancellationToken cancellationToken) =>
        vault.Backend.RemoveAsync(new(VaultFileKind.Lock, name), cancellationToken);
}
