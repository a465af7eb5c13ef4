using System.Text.RegularExpressions;

namespace Holdfast.Linux.Qemu;

/// <summary>A virtio network card that stands in for a card of another machine.</summary>
/// <param name="Bridge">The host's bridge to connect it to; null to leave it unconnected.</param>
public sealed partial record VmCard(string Mac, string? Bridge)
{
    public const int MaxCards = 16;
    public const string Form = "MAC or MAC=BRIDGE, such as 52:54:00:12:34:56=br0";

    /// <summary>Returns null unless the text has the <see cref="Form"/>, with a unicast address.</summary>
    public static VmCard? Parse(string text) =>
        Pattern().Match(text) is { Success: true, Groups: var groups }
            ? new(groups["mac"].Value, groups["bridge"].Success ? groups["bridge"].Value : null)
            : null;

    public override string ToString() => Bridge is null ? Mac : $"{Mac}={Bridge}";

    [GeneratedRegex(
        @"^(?<mac>[0-9a-f][02468ace](:[0-9a-f]{2}){5})(=(?<bridge>[a-z0-9_.-]{1,15}))?\z",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex Pattern();
}
