namespace Holdfast.Contracts.Fleet;

/// <summary>The maintenance of a machine's vault and of its off-site copies.</summary>
/// <param name="Repairs">What repairs did in the last day.</param>
/// <param name="Losses">The first of the files that cannot be restored, each with its snapshot.</param>
public sealed record FleetVaultStatus(
    IReadOnlyList<FleetVaultTask> Tasks,
    IReadOnlyList<string> Repairs,
    IReadOnlyList<string> Losses
);

/// <param name="Name">check, repair, prune or copy.</param>
/// <param name="IsPending">Whether a request is waiting or running.</param>
/// <param name="Ended">When it last ended.</param>
public sealed record FleetVaultTask(string Name, bool IsPending, DateTimeOffset? Ended, string? Error);
