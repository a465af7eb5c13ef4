using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Storage;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repairing;
using Holdfast.Vault.Repository;

namespace Holdfast.Fleet.Maintenance;

/// <summary>
/// Leaves an index that lists only readable data. That removes forged entries, and makes restic, which ignores damage
/// records, store lost data again.
/// </summary>
internal sealed class DamageRemoval(Machine machine, VaultRepository vault, VaultLock held)
{
    // No check could read these, because they were not indexed.
    private IReadOnlyCollection<BlobId> _added = [];

    public List<string> Actions { get; } = [];

    /// <summary>Gets whether blobs left the index. Snapshots may need them.</summary>
    public bool HasDroppedBlobs { get; private set; }

    /// <summary>Replaces the machine's index files with what the packs' headers say.</summary>
    public async Task RebuildIndexAsync(CancellationToken stop)
    {
        var repair = new IndexRepair(vault);
        var plan = await repair.PlanAsync(readAllPacks: true, stop);
        await repair.RunAsync(plan, held, stop);
        _added = plan.Read;
        HasDroppedBlobs |= plan.LostBlobs > 0;
        if (plan.LostBlobs > 0 || plan.Damaged.Count > 0 || plan.Read.Count > 0)
        {
            Actions.Add(
                $"Rebuilt the index, which added {Plural.Of(plan.Read.Count, "pack")} "
                    + $"and dropped {Plural.Of(plan.LostBlobs, "lost blob")}."
            );
        }

        await SalvageAsync([.. plan.Unreadable.Select(one => one.Pack)], stop);
    }

    /// <summary>Reads the suspect packs, and replaces the damaged ones with their readable blobs.</summary>
    /// <returns>The check before the replacement.</returns>
    public async Task<CheckReport> SalvageSuspectsAsync(CancellationToken stop)
    {
        CheckOptions options = new() { AlsoRead = [.. VaultCheck.Suspects(machine).AlsoRead, .. _added] };
        var report = await new VaultHealer(vault, TimeProvider.System).CheckAsync(options, stop);
        await SalvageAsync([.. VaultDamage.IdsOf(report.Damage.DamagedPacks)], stop);
        return report;
    }

    private async Task SalvageAsync(HashSet<BlobId> packs, CancellationToken stop)
    {
        if (packs.Count == 0)
            return;
        await vault.LoadWholeIndexAsync(stop);

        // A blob that is too large for the server to read may be real, and the machine can still restore it.
        var oversized = vault.Index.All.Where(blob => vault.ReadLimits?.RefusalOf(blob) is not null);
        packs.ExceptWith(oversized.Select(blob => blob.Pack));
        if (packs.Count == 0)
            return;

        var salvage = new PackSalvage(vault, TimeProvider.System);
        var plan = await salvage.PlanAsync(packs, stop);
        foreach (var pack in plan.Where(one => one.Damaged.Count > 0 || one.Whole.Count == 0))
            Quarantine(pack.Pack.ToString());
        await salvage.RunAsync(plan, held, stop);
        var lost = plan.Sum(pack => pack.Damaged.Count);
        HasDroppedBlobs |= lost > 0;
        Actions.Add($"Salvaged {Plural.Of(plan.Count, "damaged pack")}, except for {Plural.Of(lost, "blob")}.");
    }

    // Faulty memory or a cable can make an intact file look damaged, so it is kept until a check passes.
    private void Quarantine(string pack)
    {
        var path = new VaultLayout(machine.Vault.Directory).PathOf(new(VaultFileKind.Pack, pack));
        var kept = Path.Join(machine.Vault.QuarantineDirectory, pack);
        RecordFile.CreateDirectory(machine.Vault.QuarantineDirectory);
        File.Copy(path, kept, overwrite: true);
    }
}
