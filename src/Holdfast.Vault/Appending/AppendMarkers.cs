using System.Globalization;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Appending;

/// <summary>
/// Numbers the snapshots of a series, so that a writer learns without a listing whether it was the last (ADR 138).
/// A marker is an index file without packs, whose name follows from the vault's key, the series and the number.
/// </summary>
/// <remarks>A prune removes markers. The caller therefore holds a lock.</remarks>
public sealed class AppendMarkers(VaultRepository vault, string series)
{
    /// <summary>The length of a marker. An index file that lists a pack is longer.</summary>
    public const int FileBytes = 44;

    /// <summary>Whether this number is taken and the next one is free.</summary>
    public async Task<bool> IsLastAsync(long number, CancellationToken token) =>
        await Task.WhenAll(ExistsAsync(number, token), ExistsAsync(number + 1, token)) is [true, false];

    /// <summary>Takes the first free number after a known one. Call it before the snapshot is written.</summary>
    /// <remarks>Two writers that race can get the same number. The slower one notices at its next append.</remarks>
    public async Task<long> TakeNextAsync(long known, CancellationToken cancellationToken)
    {
        var number = known + 1;
        while (await ExistsAsync(number, cancellationToken))
            number++;
        await vault.SaveAsync(MarkerOf(number), cancellationToken);
        return number;
    }

    /// <summary>Writes a marker again if a prune has removed it.</summary>
    public async Task EnsureAsync(long number, CancellationToken cancellationToken)
    {
        if (!await ExistsAsync(number, cancellationToken))
            await vault.SaveAsync(MarkerOf(number), cancellationToken);
    }

    private async Task<bool> ExistsAsync(long number, CancellationToken cancellationToken) =>
        await vault.Backend.LengthAsync(MarkerOf(number).File, cancellationToken) is not null;

    private PreparedFile MarkerOf(long number) =>
        vault.PrepareNamed(
            VaultFileKind.Index,
            """{"packs":[]}"""u8,
            string.Create(CultureInfo.InvariantCulture, $"holdfast append marker 1/{number}/{series}")
        );
}
