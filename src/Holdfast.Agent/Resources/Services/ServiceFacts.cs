using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Resources.Services;

/// <summary>What this node observes about a unit, for <see cref="ServiceRules"/>.</summary>
internal sealed record ServiceFacts(ServiceUnit Unit)
{
    private const string PostgresClusters = "/etc/postgresql";

    /// <summary>Gets the sockets, timers and paths that start it by themselves.</summary>
    public string[] Triggers { get; init; } = [];

    /// <summary>Gets the units behind a wrapper, including those that systemd has not loaded.</summary>
    public string[] Instances { get; init; } = [];

    public bool IsGranted { get; init; }

    public bool MainProcessIsOutside { get; init; }

    /// <summary>Gets the ID of its daemon, if that was started without systemd.</summary>
    public int? StrayProcess { get; init; }

    public static async Task<ServiceFacts> ReadAsync(
        Systemd systemd,
        ServiceUnit unit,
        CancellationToken cancellationToken
    ) =>
        new(unit)
        {
            IsGranted = ServiceGates.IsGranted(unit.Id),
            MainProcessIsOutside = unit.ActiveState == "active" && Systemd.Contains(unit, unit["MainPID"]) == false,
            StrayProcess = FindStrayProcess(unit),
            Instances =
                unit.Id == "postgresql.service" && Directory.Exists(PostgresClusters) ? [.. PostgresUnits()] : [],
            Triggers = await systemd.FindTriggersAsync(unit, cancellationToken),
        };

    // Outside /run, the file could be another node's.
    private static int? FindStrayProcess(ServiceUnit unit) =>
        unit.ActiveState is "inactive" or "failed" && unit["PIDFile"].StartsWith("/run/", StringComparison.Ordinal)
            ? PidFile.FindProcess(unit["PIDFile"])
            : null;

    private static IEnumerable<string> PostgresUnits() =>
        from version in new DirectoryInfo(PostgresClusters).EnumerateDirectories()
        from cluster in version.EnumerateDirectories()
        select $"postgresql@{version.Name}-{cluster.Name}.service";
}
