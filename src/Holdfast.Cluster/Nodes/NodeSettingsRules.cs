using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Leases;

namespace Holdfast.Cluster.Nodes;

/// <summary>What the settings of a node may say, and what they mean: pure.</summary>
public static class NodeSettingsRules
{
    private const int LongestDescription = 200;
    private const int MostJobs = 100;
    private const long LeastBandwidth = 1L << 10;
    private const long MostBandwidth = 1L << 40;
    private const int MostPercent = 50; // It is well again with half as much again, which has to be possible.
    private const int LeastMilliseconds = 50;

    private static readonly ImmutableArray<string> OfEveryNode = ["description", "diskFreePercent", "memoryFreePercent", "storeMilliseconds"];
    private static readonly ImmutableArray<string> OfWorkers = ["description", "jobs", "bandwidth", "diskFreePercent", "memoryFreePercent", "storeMilliseconds"];
    private static readonly ImmutableArray<string> OfMembers =
        [.. OfWorkers, "power", "powerPassword", "secondAddress", "vote"];

    /// <summary>The names of what can be set of a node of some kind.</summary>
    public static ImmutableArray<string> NamesOf(NodeKind kind) => kind switch
    {
        NodeKind.Witness => [.. OfEveryNode, "secondAddress"],
        NodeKind.Client => OfWorkers,
        _ => OfMembers,
    };

    /// <summary>What holds where nothing is set, as far as it is a number: what is null there has no limit.</summary>
    public static NodeSettings DefaultsOf(NodeKind kind, TimingProfile profile)
    {
        var limits = HealthLimits.Of(NodeSettings.None, LeaseOf(kind, profile));
        return new() { DiskFreePercent = Percent(limits.Disk), MemoryFreePercent = Percent(limits.Memory), StoreMilliseconds = (int)limits.Store.TotalMilliseconds };
    }

    /// <summary>Returns all mistakes, each with the name of the setting.</summary>
    /// <param name="profile">The cluster's timing: nobody could be given longer for a renewal than its leases allow.</param>
    public static ImmutableArray<(string Name, string Message)> Validate(NodeSettings settings, NodeKind kind, TimingProfile profile)
    {
        var problems = ImmutableArray.CreateBuilder<(string, string)>();
        if (settings.Description is { } text && (text.Length > LongestDescription || text.Any(char.IsControl)))
            problems.Add(("description", text.Length > LongestDescription ? $"has {text.Length} characters; the limit is {LongestDescription}." : "must be one line without control characters."));
        Within("jobs", settings.Jobs, 1, MostJobs);
        Within("bandwidth", settings.Bandwidth, LeastBandwidth, MostBandwidth, " bytes per second");
        Within("diskFreePercent", settings.DiskFreePercent, 1, MostPercent);
        Within("memoryFreePercent", settings.MemoryFreePercent, 1, MostPercent);
        Within("storeMilliseconds", settings.StoreMilliseconds, LeastMilliseconds, DefaultsOf(kind, profile).StoreMilliseconds!.Value, " (half the lease duration)");
        if (settings.Power is { } power && PowerSwitch.Read(power, out var wrong) is null) problems.Add(("power", wrong!));
        if (settings.PowerPassword is { } password && (password.Length > PowerSwitch.LongestPassword || password.Any(char.IsControl)))
            problems.Add(("powerPassword", $"has a control character, or more than {PowerSwitch.LongestPassword} characters."));
        if (settings is { Power: null, PowerPassword: not null }) problems.Add(("powerPassword", "requires the power setting."));
        if (kind != NodeKind.Member && settings.Power is not null) problems.Add(("power", "does not apply to a witness or client."));
        if (settings.SecondAddress is { } second && !IsHostAddress(second)) problems.Add(("secondAddress", "must be an IP address that other nodes can reach, without a prefix length or port, such as 10.1.0.7."));
        if (kind == NodeKind.Client && settings.SecondAddress is not null) problems.Add(("secondAddress", "does not apply to a client."));
        if (settings.Vote is not (null or NodeSettings.NeverVote))
            problems.Add(("vote", $"is '{settings.Vote}'; it must be never, or not set."));
        if (kind != NodeKind.Member && settings.Vote is not null)
            problems.Add(("vote", "does not apply to a witness or client."));
        if (kind == NodeKind.Witness)
        {
            foreach (var name in new[] { settings.Jobs is null ? null : "jobs", settings.Bandwidth is null ? null : "bandwidth" }.OfType<string>()) problems.Add((name, "does not apply to a witness, which runs no jobs."));
        }

        return problems.ToImmutable();

        void Within(string name, long? value, long least, long most, string unit = "")
        {
            if (value < least || value > most) problems.Add((name, $"is {value}; it must be from {least} to {most}{unit}."));
        }
    }

    /// <summary>What changes between two settings, one clause; empty when nothing does.</summary>
    public static string Difference(NodeSettings before, NodeSettings after) =>
        string.Join(", ", Texts(before).Zip(Texts(after)).Where(pair => pair.First.Name == "power" ? before.Power != after.Power : pair.First.Value != pair.Second.Value).Select(pair => $"{pair.First.Name} {pair.Second.Value ?? "default"} (was {pair.First.Value ?? "default"})"));

    /// <summary>Every setting with its value as a text; null for what is not set.</summary>
    public static IEnumerable<(string Name, string? Value)> Texts(NodeSettings settings) =>
    [
        ("description", settings.Description), ("jobs", Text(settings.Jobs)), ("bandwidth", Size(settings.Bandwidth)),
        ("diskFreePercent", Text(settings.DiskFreePercent)), ("memoryFreePercent", Text(settings.MemoryFreePercent)), ("storeMilliseconds", Text(settings.StoreMilliseconds)),
        ("power", FenceSecrets.Mask(settings.Power)), ("powerPassword", settings.PowerPassword), ("secondAddress", settings.SecondAddress),
        ("vote", settings.Vote),
    ];

    /// <summary>How many bytes a second a run may send that its job and its node limit: the smaller one counts.</summary>
    public static long? Bandwidth(long? ofJob, long? ofNode) => ofJob is { } job && ofNode is { } node ? Math.Min(job, node) : ofJob ?? ofNode;

    // The parser also accepts "10.1" and "[::2]:80", so the text must be the address's usual form.
    private static bool IsHostAddress(string text) =>
        IPAddress.TryParse(text, out var address)
        && address.ToString().Equals(text, StringComparison.OrdinalIgnoreCase)
        && !IPAddress.IsLoopback(address)
        && address is { IsIPv6LinkLocal: false, IsIPv6Multicast: false }
        && address.GetAddressBytes() is not ([0, ..] or [>= 224, _, _, _]);

    private static TimeSpan LeaseOf(NodeKind kind, TimingProfile profile) => (kind == NodeKind.Client ? TimingProfile.Client : profile).LeaseDuration;

    private static int Percent(double part) => (int)Math.Round(part * 100);

    // As it is typed: 10M.
    private static string? Size(long? value) => value switch
    {
        > 0 and var bytes when bytes % (1L << 30) == 0 => Text(bytes >> 30) + "G",
        > 0 and var bytes when bytes % (1L << 20) == 0 => Text(bytes >> 20) + "M",
        > 0 and var bytes when bytes % (1L << 10) == 0 => Text(bytes >> 10) + "K",
        _ => Text(value),
    };

    private static string? Text(long? value) => value?.ToString(CultureInfo.InvariantCulture);
}
