namespace Holdfast.Fleet.Recovery;

/// <summary>A fleet server's records in an off-site vault.</summary>
/// <param name="FleetId">The ID by which the cluster recognizes the fleet.</param>
/// <param name="Url">Where the machines expect the server.</param>
public sealed record FleetBackup(string FleetId, DateTimeOffset Time, string Url, IReadOnlyList<string> Machines);

/// <param name="Directory">The fleet server's data directory.</param>
public sealed record FleetRecoveryRequest(string FleetId, string Directory)
{
    /// <summary>Gets the time of the restored cluster configuration, whose secret must open the master key.</summary>
    public DateTimeOffset? ConfigurationTime { get; init; }

    /// <summary>Gets whether the recovered server must stay away from the off-site vaults.</summary>
    public bool IsRehearsal { get; init; }

    /// <summary>Gets the account that runs the server; null for the current one.</summary>
    public string? Owner { get; init; }
}

public sealed record FleetRecoveryResult(int Machines, int Snapshots, IReadOnlyList<string> Warnings)
{
    /// <summary>Gets whether records or snapshots could not be recovered. The warnings name them.</summary>
    public bool IsIncomplete { get; init; }
}
