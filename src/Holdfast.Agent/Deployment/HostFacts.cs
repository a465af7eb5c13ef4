using System.Text.Json;

namespace Holdfast.Agent.Deployment;

/// <summary>What the step <c>probe</c> of <c>host.sh</c> printed, and what was measured from here.</summary>
internal sealed class HostFacts(string probe)
{
    private readonly ILookup<string, string> _values = probe
        .Split('\n')
        .Select(line => line.Split('=', 2))
        .Where(pair => pair.Length == 2)
        .ToLookup(pair => pair[0], pair => pair[1].Trim());

    public TimeSpan ClockAhead { get; init; }

    /// <summary>Gets the endpoints of the cluster, as <c>ADDRESS:PORT</c>, that the host cannot connect to.</summary>
    public IReadOnlyList<string> Unreachable { get; init; } = [];

    /// <summary>Gets the build that is installed as a service, like <see cref="Local.InstalledBuild.Own"/>; or null.</summary>
    public string? InstalledBuild
    {
        get
        {
            try
            {
                using var document = JsonDocument.Parse(this["installed"]);
                var version = document.RootElement.GetProperty("version").GetString();
                return document.RootElement.TryGetProperty("commit", out var commit) && commit.GetString() is { } id
                    ? $"{version}+{id}"
                    : version;
            }
            catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
            {
                return null;
            }
        }
    }

    public string this[string key] => _values[key].FirstOrDefault() ?? "";

    public bool Has(string key) => _values.Contains(key);

    public IReadOnlyList<string> All(string key) => [.. _values[key].Distinct()];

    public long FreeBytes(string key) => long.TryParse(this[key], out var kibibytes) ? kibibytes << 10 : 0;
}
