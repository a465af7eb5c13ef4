using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;
using Holdfast.Fleet.Storage;

namespace Holdfast.Fleet.Recovery;

/// <summary>Reports the off-site copies that a directory from an older disk backup lacks. It writes nothing.</summary>
internal static class NewerCopies
{
    /// <returns>Null if the machine has none.</returns>
    public static async Task<string?> DescribeAsync(
        string directory,
        string name,
        OffsiteVault offsite,
        CancellationToken stop
    )
    {
        const string Remedy = "To include them, recover into an empty directory.";
        try
        {
            var path = Machine.RecordPath(Path.Join(directory, "machines", name));
            if (RecordFile.Read(path, StoredJson.Default.MachineRecord) is not { } record)
                return $"Machine {name} is not in {directory}. Its off-site copies are kept. {Remedy}";
            if (await offsite.TryReadAsync(stop) is not { } vault)
                return null;
            var copies = await CopyStamp.ListAsync(vault, record.Id, stop);
            var newer = copies.FindAll(copy => !(copy.Time <= record.LastArrival) || record.HasGapAt(copy.Time));
            return newer.Count == 0
                ? null
                : $"Machine {name} has {Plural.Of(newer.Count, "newer snapshot")} at {vault.Backend.Location}, "
                    + $"up to {newer.Max(copy => copy.Time):u}. Retention keeps such copies. {Remedy}";
        }
        catch (HoldfastException error)
        {
            return $"Machine {name} may have newer off-site copies: {error.Message}";
        }
    }
}
