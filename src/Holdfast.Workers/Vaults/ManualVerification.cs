using Holdfast.Vault.Healing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Records in the vault a test restore that no job ran, so that coverage learns of a failure.</summary>
internal sealed class ManualVerification(VaultRepository vault, Action<string> warn, TimeProvider time)
{
    /// <summary>A pass clears the failures of the same source up to that snapshot.</summary>
    public async Task RecordAsync(Snapshot tested, bool passed, CancellationToken token)
    {
        try
        {
            var changed = passed ? await SupersededAsync(tested, token) : [tested.Id];
            if (changed.Count > 0 && vault.Locking.IsDisabled)
            {
                warn("With --no-lock, the result is not recorded in the vault, so coverage does not show it.");
                return;
            }

            foreach (var id in changed)
                await DamageRecords.NoteTestAsync(vault, id, passed, time.GetUtcNow(), token);
        }
        catch (HoldfastException error)
        {
            warn($"The result cannot be recorded in the vault, so coverage does not show it: {error.Message}");
        }
    }

    private async Task<List<string>> SupersededAsync(Snapshot passed, CancellationToken token)
    {
        List<string> superseded = [];
        foreach (var id in (await DamageRecords.LoadAsync(vault, token)).Damage.FailedTests.Keys)
        {
            if (
                await SnapshotFiles.TryLoadAsync(vault, id, token) is { } failed
                && failed.Time <= passed.Time
                && failed.Hostname == passed.Hostname
                && failed.Paths.Intersect(passed.Paths).Any()
            )
                superseded.Add(id);
        }

        return superseded;
    }
}
