using Holdfast.Vault.Blobs;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Keeping;

/// <summary>Finds the snapshots that the vault's damage record concerns, so that they displace no sound ones.</summary>
internal sealed class DamagedSnapshots(VaultRepository vault)
{
    private readonly Dictionary<BlobId, bool> _isIntact = [];
    private VaultDamage _damage = VaultDamage.None;

    public async Task LoadAsync(CancellationToken token) =>
        _damage = (await DamageRecords.LoadAsync(vault, token)).Damage;

    public SnapshotInventory Mark(SnapshotInventory inventory) =>
        _damage.FailedTests.IsEmpty && _isIntact.Count == 0
            ? inventory
            : inventory with
            {
                Readable = [.. inventory.Readable.Select(one => IsDamaged(one) ? one with { IsDamaged = true } : one)],
            };

    /// <summary>Examines only what a plan keeps, because reading every tree of a large vault takes hours.</summary>
    /// <returns>Whether it found more damage, so that the plan must be made again.</returns>
    public async Task<bool> ExamineAsync(ForgetPlan plan, CancellationToken token)
    {
        if (_damage.Errors == 0)
            return false;
        var trees = plan
            .Groups.Where(group => group.Decisions.Any(decision => !decision.Keep))
            .SelectMany(group => group.Decisions.Where(decision => decision.Keep))
            .Select(decision => decision.Snapshot.Tree)
            .Except(_isIntact.Keys)
            .ToList();
        if (trees.Count == 0)
            return false;

        try
        {
            await vault.LoadIndexAsync((_, _) => { }, token); // What an unreadable index file lists counts as lost.
        }
        catch (HoldfastException error) when (error.Code == "vault.directory-missing")
        {
            return false; // Without any index, no snapshot is in a better state than another.
        }
        foreach (var tree in trees)
            _isIntact[tree] = await vault.CanReuseAllAsync(tree, token);
        return trees.Exists(tree => !_isIntact[tree]);
    }

    private bool IsDamaged(Snapshot snapshot) =>
        _damage.FailedTests.ContainsKey(snapshot.Id) || !_isIntact.GetValueOrDefault(snapshot.Tree, true);
}
