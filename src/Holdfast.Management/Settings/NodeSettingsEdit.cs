using System.Globalization;
using Holdfast.Cluster.Nodes;
using Holdfast.Configuration;

namespace Holdfast.Management.Settings;

/// <summary>Changes what a node is set to as it is typed, <c>jobs=2</c>: pure. What a value may be, the agent says.</summary>
public static class NodeSettingsEdit
{
    /// <summary>What stands for a password that is given elsewhere.</summary>
    public const string Asked = "-";

    /// <summary>The settings with one of them changed; <see cref="SettingsEdit.Nothing"/> makes it as by default.</summary>
    /// <param name="password">What <see cref="Asked"/> stands for.</param>
    /// <exception cref="UsageException">It is no setting, or no value of its kind.</exception>
    public static NodeSettings Set(NodeSettings settings, string assignment, string? password = null)
    {
        var (name, value) = assignment.Split('=', 2) is [{ Length: > 0 } left, var right] ? (left, right.Trim()) : throw new UsageException("setting", $"'{assignment}' is not an assignment.", "Use NAME=VALUE, such as jobs=2.");
        var text = value.Length == 0 || value == SettingsEdit.Nothing ? null : value;
        return name switch
        {
            "description" => settings with { Description = text },
            "jobs" => settings with { Jobs = Number(name, text) },
            "bandwidth" => settings with { Bandwidth = Size(name, text) },
            "diskFreePercent" => settings with { DiskFreePercent = Number(name, text?.TrimEnd('%')) },
            "memoryFreePercent" => settings with { MemoryFreePercent = Number(name, text?.TrimEnd('%')) },
            "storeMilliseconds" => settings with { StoreMilliseconds = Number(name, text) },
            "secondAddress" => settings with { SecondAddress = text },
            "vote" => settings with { Vote = text },
            "power" => settings with { Power = text, PowerPassword = text is null ? null : settings.PowerPassword },
            "powerPassword" when text is not null and not Asked => throw new UsageException("setting", "A password on the command line is visible to every user of this machine.", $"Use powerPassword={Asked} to enter it at a prompt or on standard input."),
            "powerPassword" => settings with { PowerPassword = text is null ? null : password },
            _ => throw new UsageException("setting", NearestName.Sentence("setting", name, NodeSettingsRules.NamesOf(NodeKind.Member)), "'holdfast node show NODE' lists them."),
        };
    }

    private static int? Number(string name, string? text) => text is null ? null
        : int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : throw new UsageException("setting", $"{name} must be a number, not '{text}'.");

    private static long? Size(string name, string? text) => text is null ? null
        : ByteSize.TryParseRate(text, out var bytes) ? bytes : throw new UsageException("setting", $"{name} must be a size, not '{text}'.", "Use a value such as 500K, 10M or 1G.");
}
