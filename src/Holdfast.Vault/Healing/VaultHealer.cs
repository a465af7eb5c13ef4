using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Healing;

/// <summary>Checks a vault, records its damage and heals it. It only adds files, under a shared lock.</summary>
public sealed class VaultHealer(VaultRepository vault, TimeProvider time)
{
    // A healed tree can lead to further damage. Storage that damages every write must not be filled.
    private const int MaxPasses = 4;

    public Action<string> Warn { get; init; } = _ => { };

    public IProgress<CheckProgress>? Progress { get; init; }

    /// <summary>Gets whether a damaged snapshot file is replaced with its copy from a source.</summary>
    public bool RestoresSnapshots { get; init; } = true;

    /// <summary>Checks, and records the findings in the vault.</summary>
    public async Task<CheckReport> CheckAsync(CheckOptions options, CancellationToken token)
    {
        var report = await new Checker(vault, time, Progress).CheckAsync(options, token);
        try
        {
            await report.Known.ReplaceAsync(vault, report.Damage, token);
        }
        catch (HoldfastException error)
        {
            Warn($"The result was not recorded in the vault, so backups do not know of it. {error.Message}");
        }

        return report;
    }

    /// <summary>Checks, heals and verifies.</summary>
    public async Task<HealReport> RunAsync(
        CheckOptions options,
        IReadOnlyList<HealSource> sources,
        VaultLock held,
        CancellationToken token
    )
    {
        var before = await CheckAsync(options, token);
        var (last, actions, stored) = (before, new List<string>(), default(BlobTotal));
        for (var number = 0; number < MaxPasses && !last.IsSound; number++)
        {
            var oldPacks = vault.Index.Packs;
            var pass = new HealPass(vault, last, held, Warn, time)
            {
                DamagedSnapshots = RestoresSnapshots ? [.. last.DamagedSnapshots] : [],
            };
            try
            {
                await pass.RunAsync(sources, token);
            }
            catch (HoldfastException error)
            {
                Warn($"The vault could not be healed: {error.Message}");
                break;
            }

            actions.AddRange(pass.Actions);
            stored += pass.Stored;
            if (pass.Actions.Count == 0 && DamageRecord.AreEqual(last.Known.Damage, last.Damage))
                break;

            // The damaged packs are named too, in case their record could not be written.
            BlobId[] verify = [.. vault.Index.Packs.Except(oldPacks), .. last.Damage.LostPacks, .. last.RefusedPacks];
            last = await CheckAsync(new() { AlsoRead = verify }, token);
        }

        return new(before, last, actions, stored.Blobs, stored.Bytes);
    }
}
