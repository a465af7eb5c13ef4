using Holdfast.Cluster.Calendars;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Fleet;

/// <summary>What the fleet server and the agent of its node share besides <see cref="FleetApi"/>.</summary>
public static class FleetServerLink
{
    public const string ResourceType = "fleet-server";
    public const int SinceFormat = 3;
    public const int DefaultPort = 7410;

    /// <summary>The file in the data directory by which the agent recognizes the fleet.</summary>
    public const string IdFile = "id.json";
    public const int IdLength = 16;

    /// <summary>The variable with the cluster's secrets for the fleet, oldest first and separated by commas.</summary>
    public const string SecretVariable = "HOLDFAST_FLEET_SECRET";

    /// <summary>PUT takes a <see cref="FleetClusterData"/> and returns <see cref="FleetLoginNames"/>.</summary>
    public const string ClusterDataPath = "/v1/cluster-data";

    public static string SocketIn(string runDirectory) => Path.Join(runDirectory, "fleet", "api.sock");

    /// <summary>What is wrong with a key of the resource, or the option of the same name; null if nothing is.</summary>
    public static string? ProblemOf(string key, string text) =>
        key switch
        {
            "url" when !IsValidUrl(text) => $"'{text}' is not a URL such as https://backup.example.com:7410.",
            "quota" when !ByteSize.TryParse(text, out var bytes) || bytes is < 1 << 20 or > 1L << 60 =>
                $"'{text}' is not a size of at least 1M, such as 500G.",
            "max-blob-size" when !ByteSize.TryParse(text, out var bytes) || bytes is < 16 << 20 or > 1 << 30 =>
                $"'{text}' is not a size from 16M to 1G.",
            "poll-interval" when !Durations.TryParse(text, out var span) || span.TotalSeconds is < 1 or > 3600 =>
                $"'{text}' is not a duration from 1s to 1h.",
            "minimum-retention" when !Durations.TryParse(text, out var span) || span.TotalHours < 1 =>
                $"'{text}' is not a duration of at least 1h, such as 7d.",
            _ => null,
        };

    /// <summary>Whether machines can be given this URL: HTTPS, a host and a port, and nothing else.</summary>
    public static bool IsValidUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "https", UserInfo: "", PathAndQuery: "/", Fragment: "", Host: not ("0.0.0.0" or "[::]") };
}

/// <summary>What the fleet server needs from the cluster store. It keeps this only in memory.</summary>
/// <param name="Logins">The credentials and passwords of off-site vaults, by location or reference.</param>
public sealed record FleetClusterData(
    IReadOnlyList<NamedCalendar> Calendars,
    IReadOnlyDictionary<string, VaultLogin> Logins
);

/// <summary>What the agent adds to <see cref="FleetApi.RotateSecret"/>: a secret that the cluster store has.</summary>
public sealed record FleetSecretRotation(string Secret);

/// <summary>The locations and password references of the off-site vaults that the fleet's jobs name.</summary>
public sealed record FleetLoginNames(IReadOnlyList<string> Names);
