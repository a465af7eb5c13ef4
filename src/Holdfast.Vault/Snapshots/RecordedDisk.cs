using System.Globalization;

namespace Holdfast.Vault.Snapshots;

/// <summary>What is needed to create the file system of a role's disk again, and is not in its files.</summary>
/// <param name="Volume"><c>ROLE/RESOURCE</c>.</param>
/// <param name="SectorBytes">The logical sector size of its device.</param>
/// <param name="Quotas">Those that were on: <c>usrquota</c>, <c>grpquota</c> and <c>prjquota</c>.</param>
/// <param name="Subvolume">The mounted subvolume of btrfs, or else <c>/</c>.</param>
public sealed record RecordedDisk(
    string Volume,
    string Type,
    int SectorBytes,
    IReadOnlyList<string> Quotas,
    string Subvolume
)
{
    internal static RecordedDisk? Parse(string text) =>
        text.Split(' ', 5) is [var volume, var type, var size, var quotas, ['/', ..] subvolume]
        && int.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes)
        && bytes is >= 512 and <= 65536
        && int.IsPow2(bytes)
            ? new(volume, type, bytes, quotas.Split(',', StringSplitOptions.RemoveEmptyEntries), subvolume)
            : null;

    internal string Format() => $"{Volume} {Type} {SectorBytes} {string.Join(',', Quotas)} {Subvolume}";
}
