using System.Globalization;

namespace Holdfast.Cluster.Replication;

/// <summary>What a forced promotion of one member would lose.</summary>
/// <param name="Bytes">
/// The WAL that it is known to lack; null when that cannot be told. Commits after the last report add to it.
/// </param>
/// <param name="Description">The object of "would lose".</param>
public sealed record PromotionLoss(long? Bytes, string Description)
{
    private static readonly string[] Units = ["bytes", "KiB", "MiB", "GiB", "TiB"];

    public static string Size(long bytes)
    {
        var (amount, unit) = ((double)bytes, 0);
        for (; amount >= 1024 && unit < Units.Length - 1; unit++)
            amount /= 1024;
        return string.Create(CultureInfo.InvariantCulture, $"{amount:0.#} {Units[unit]}");
    }
}
