using System.Text.Json;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Reads the consistency that a snapshot records for single paths.</summary>
internal static class PathConsistencies
{
    private const string VmDisk = "hf:vm-disk=";

    /// <summary>Returns null if it records none.</summary>
    public static IReadOnlyDictionary<string, string>? Of(Snapshot snapshot)
    {
        SortedDictionary<string, string> levels = new(StringComparer.Ordinal);
        foreach (var fact in snapshot.Facts.Format().Where(fact => fact.StartsWith(VmDisk, StringComparison.Ordinal)))
        {
            try
            {
                var disk = JsonElement.Parse(Uri.UnescapeDataString(fact[VmDisk.Length..]));
                if (
                    disk.GetProperty("path").GetString() is { } path
                    && ConsistencyNames.Parse(disk.GetProperty("consistency").GetString()) is { } level
                )
                    levels[path] = level.ToName();
            }
            catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
            {
                // That disk then has the consistency of the whole snapshot, which is never higher.
            }
        }

        return levels.Count == 0 ? null : levels;
    }
}
