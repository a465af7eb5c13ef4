using System.Globalization;

namespace Holdfast.Agent.Resources.Postgres.Archiving;

/// <summary>The size of a member's spool and the free space on its file system.</summary>
internal readonly record struct SpoolUsage(long Bytes, long FreeBytes)
{
    private const long LargeBytes = 4L << 30;
    private const long ReserveBytes = 1L << 30;
    private const long NegligibleBytes = 256L << 20;

    /// <summary>Gets whether an administrator should look at the WAL jobs.</summary>
    public bool IsLarge => Bytes > Math.Clamp(FreeBytes, NegligibleBytes, LargeBytes);

    /// <summary>Gets whether the spool is about to stop the server. It fills the disks of all members at once.</summary>
    public bool MustBeDiscarded => IsLarge && FreeBytes < ReserveBytes;

    /// <summary>Reads the output of <see cref="SpoolLimit.TrimCommand"/>, which is empty without a spool.</summary>
    public static SpoolUsage Parse(string output) =>
        output.TrimEnd().Split('\n')[^1].Split(' ') is [var kibibytes, var blocks, var blockBytes]
            ? new(Number(kibibytes) << 10, Number(blocks) * Number(blockBytes))
            : default;

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
