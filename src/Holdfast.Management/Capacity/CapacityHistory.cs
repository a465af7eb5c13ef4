using Holdfast.Contracts.Reports;
using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Repository.Tables;

namespace Holdfast.Management.Capacity;

/// <summary>Keeps the measurements of vaults as chart samples, and derives trends and growth from them.</summary>
internal sealed class CapacityHistory(SamplesTable samples, TimeProvider time)
{
    /// <summary>Saves measurements, and returns the <see cref="VaultCapacity.BytesPerDay"/> of each vault.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>, <c>repository.fenced</c>.</exception>
    public async Task<Dictionary<string, long?>> RecordAsync(
        IReadOnlyList<VaultCapacity> vaults,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        await samples.AddAsync([.. vaults.SelectMany(SamplesOf)], cancellationToken);
        Dictionary<string, long?> rates = [];
        foreach (var vault in vaults)
            rates[vault.Name] = CapacityTrend.BytesPerDay(
                await ReadAsync(SizeChartOf(vault), vault),
                await ReadAsync(Chart.VaultFree, vault)
            );
        return rates;

        async Task<IReadOnlyList<ChartPoint>> ReadAsync(Chart chart, VaultCapacity vault) =>
            (
                await samples.ReadAsync(
                    chart,
                    now - CapacityTrend.Window,
                    now.AddSeconds(1),
                    vault.Name,
                    cancellationToken
                )
            )
                .Single()
                .Points;
    }

    /// <summary>Adds the growth in a period. It stays unknown without a measurement near each end.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public async Task<IReadOnlyList<VaultCapacity>> WithGrowthAsync(
        IReadOnlyList<VaultCapacity> vaults,
        DateTimeOffset start,
        DateTimeOffset end,
        CancellationToken cancellationToken
    )
    {
        var before = await SizesAsync(start, cancellationToken);
        var after =
            time.GetUtcNow() - end < TimeSpan.FromHours(1)
                ? vaults.ToDictionary(vault => vault.Name, vault => vault.SizeBytes)
                : await SizesAsync(end, cancellationToken);
        return
        [
            .. from vault in vaults
            select vault with
            {
                GrowthBytes = after.GetValueOrDefault(vault.Name) - before.GetValueOrDefault(vault.Name),
            },
        ];
    }

    private static Chart SizeChartOf(VaultCapacity vault) =>
        FleetCapacity.IsMachine(vault) ? Chart.FleetVaultSize : Chart.VaultSize;

    private static IEnumerable<Sample> SamplesOf(VaultCapacity vault)
    {
        if (vault is not { Measured: { } at, SizeBytes: { } size })
            yield break;
        yield return new(SizeChartOf(vault), vault.Name, at, size);
        if (vault.FreeBytes is { } free && !FleetCapacity.IsMachine(vault))
            yield return new(Chart.VaultFree, vault.Name, at, free);
    }

    private async Task<Dictionary<string, long?>> SizesAsync(DateTimeOffset at, CancellationToken cancellationToken) =>
        (await samples.ReadAtAsync(Chart.VaultSize, at, cancellationToken))
            .Concat(await samples.ReadAtAsync(Chart.FleetVaultSize, at, cancellationToken))
            .ToDictionary(size => size.Key, size => (long?)size.Value);
}
