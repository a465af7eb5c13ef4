using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Reads <c>/proc/drbd</c> of DRBD 8.4, which prints the states of a device from one copy of them.</summary>
internal static partial class ProcDrbd
{
    public static string ReadText() => File.Exists("/proc/drbd") ? File.ReadAllText("/proc/drbd") : "";

    /// <summary>Returns null if there is no such device.</summary>
    public static DrbdState? Parse(string text, int minor)
    {
        var number = minor.ToString(CultureInfo.InvariantCulture);
        if (Device().Matches(text).FirstOrDefault(match => match.Groups["minor"].Value == number) is not { } device)
            return null;
        if (Field("link") == "Unconfigured")
            return new(DrbdLink.StandAlone, DrbdDisk.Diskless, DrbdDisk.Unknown);
        return new(LinkOf(Field("link")), DiskOf(Field("disk")), DiskOf(Field("peerDisk")))
        {
            IsPrimary = Field("role") == "Primary",
            IsPeerPrimary = Field("peerRole") == "Primary",
            IsSuspended = Field("io") == "s",
            IsResyncHeld = Field("held") == "u",
            HasPendingIo = Field("pending") != "0",
            OutOfSyncBytes = long.Parse(Field("oos"), CultureInfo.InvariantCulture) * 1024,
            Percent = double.TryParse(Field("percent"), CultureInfo.InvariantCulture, out var percent) ? percent : null,
        };

        string Field(string name) => device.Groups[name].Value;
    }

    private static DrbdLink LinkOf(string state) =>
        state switch
        {
            "StandAlone" => DrbdLink.StandAlone,
            "Connected" => DrbdLink.Connected,
            "VerifyS" or "VerifyT" => DrbdLink.Verifying,
            "StartingSyncS" or "WFBitMapS" or "SyncSource" or "PausedSyncS" => DrbdLink.SyncSource,
            "StartingSyncT" or "WFBitMapT" or "WFSyncUUID" or "SyncTarget" or "PausedSyncT" => DrbdLink.SyncTarget,
            _ => DrbdLink.Connecting,
        };

    private static DrbdDisk DiskOf(string state) =>
        state == "Failed" ? DrbdDisk.Diskless
        : Enum.TryParse<DrbdDisk>(state, out var disk) ? disk
        : DrbdDisk.Unknown;

    [GeneratedRegex(
        @"(?<minor>\d+): cs:(?<link>\w+)"
            + @"( ro:(?<role>\w+)/(?<peerRole>\w+) ds:(?<disk>\w+)/(?<peerDisk>\w+) . (?<io>[rs])..(?<held>.).*\n"
            + @".* ap:(?<pending>\S+) .* oos:(?<oos>\d+)(\n\s+\[.*: *(?<percent>[\d.]+)%)?)?"
    )]
    private static partial Regex Device();
}
