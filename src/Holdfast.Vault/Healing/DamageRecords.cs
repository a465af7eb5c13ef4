using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Healing;

/// <summary>A vault's damage records, as one listing showed them. A writer holds a lock.</summary>
/// <param name="Names">The index files that are records, including replaced ones.</param>
public sealed record DamageRecords(IReadOnlyList<string> Names, VaultDamage Damage)
{
    internal static DamageRecords None { get; } = new([], VaultDamage.None);

    public static async Task<DamageRecords> LoadAsync(VaultRepository vault, CancellationToken token)
    {
        try
        {
            return await LoadAsync(vault, await vault.ListIndexFilesAsync(token), token);
        }
        catch (HoldfastException error) when (error.Code == "vault.directory-missing")
        {
            return new([], new() { Errors = 1, Summary = error.Message });
        }
    }

    /// <summary>Records the outcome of a test restore.</summary>
    public static async Task NoteTestAsync(
        VaultRepository vault,
        string snapshot,
        bool passed,
        DateTimeOffset now,
        CancellationToken token
    )
    {
        var known = await LoadAsync(vault, token);
        var tests = known.Damage.FailedTests;
        tests = passed ? tests.Remove(snapshot) : tests.SetItem(snapshot, now);
        await known.ReplaceAsync(vault, known.Damage with { FailedTests = tests }, token);
    }

    /// <param name="listed">The lengths of the index files, by their names.</param>
    internal static async Task<DamageRecords> LoadAsync(
        VaultRepository vault,
        Dictionary<string, long> listed,
        CancellationToken token
    )
    {
        Dictionary<string, DamageRecord> records = [];
        foreach (var (name, length) in listed)
        {
            if (DamageRecord.HasLength(length) && await TryLoadAsync(vault, name, token) is { } record)
                records[name] = record;
        }

        return records.Count == 0 ? None : Combine(records);
    }

    /// <summary>Adds findings, which count beside those on record.</summary>
    internal static Task AddAsync(VaultRepository vault, VaultDamage damage, CancellationToken token) =>
        None.ReplaceAsync(vault, damage, token);

    /// <summary>Replaces these records, unless nothing changes. Those that were added since still count.</summary>
    internal Task ReplaceAsync(VaultRepository vault, VaultDamage damage, CancellationToken token)
    {
        if (DamageRecord.AreEqual(Damage, damage))
            return Task.CompletedTask;

        // Not compressed, because its length identifies it.
        var box = vault.Seal(new DamageRecord(DamageRecord.CurrentVersion, Names, damage).Write());
        return vault.Backend.SaveAsync(new(VaultFileKind.Index, BlobId.Of(box).ToString()), box, token);
    }

    private static DamageRecords Combine(Dictionary<string, DamageRecord> records)
    {
        var current = records.Keys.Except(records.Values.SelectMany(record => record.Replaces));
        var findings = current.Order(StringComparer.Ordinal).Select(name => records[name].Damage);
        return new([.. records.Keys], findings.Aggregate(VaultDamage.None, (all, one) => all.Union(one)));
    }

    private static async Task<DamageRecord?> TryLoadAsync(VaultRepository vault, string name, CancellationToken token)
    {
        try
        {
            return DamageRecord.TryRead(await vault.LoadUnpackedAsync(new(VaultFileKind.Index, name), token));
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return null; // Whoever loads the index reports it, like any damaged index file.
        }
    }
}
