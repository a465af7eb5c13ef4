namespace Holdfast.Sync.Versions;

/// <summary>A kept version that the sync itself had delivered, and that nobody changed here.</summary>
/// <param name="Modified">Its mtime on disk.</param>
internal sealed record DeliveredVersion(VersionSlot Slot, DateTimeOffset KeptAt, long Size, long Modified);

/// <summary>
/// Decides which versions of one path to drop. The newest stay, and so does the first of each hour, day or week, which
/// is the file as it was when that period began. The first of the latest run stays too, so that the run can be undone.
/// </summary>
internal static class VersionThinning
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <param name="versions">The oldest first.</param>
    public static List<DeliveredVersion> Surplus(List<DeliveredVersion> versions, DateTimeOffset now) =>
        [
            .. versions.Where(
                (version, i) =>
                {
                    var (newest, period) = RuleFor(version.Size, now - version.KeptAt);
                    // Small versions do not replace a large one: the file may have been truncated by mistake.
                    var later = versions.Skip(i + 1).Count(other => RuleFor(other.Size, default).Newest <= newest);
                    return i > 0
                        && later >= newest
                        && (version.Slot.Run != versions[^1].Slot.Run || version.Slot.Run == versions[i - 1].Slot.Run)
                        && version.KeptAt.UtcTicks / period.Ticks == versions[i - 1].KeptAt.UtcTicks / period.Ticks;
                }
            ),
        ];

    private static (int Newest, TimeSpan Period) RuleFor(long size, TimeSpan age) =>
        size switch
        {
            < 16 << 20 => (50, age < 2 * Day ? Hour : Day),
            < 1 << 30 => (10, age < 8 * Hour ? Hour : Day),
            _ => (3, age < 2 * Day ? Day : 7 * Day),
        };
}
