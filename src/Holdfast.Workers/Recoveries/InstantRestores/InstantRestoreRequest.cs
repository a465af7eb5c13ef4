using Holdfast.Blocks.Hydration;
using Holdfast.Contracts.Recoveries;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Recoveries.InstantRestores;

/// <summary>The instant restore that a command starts or resumes.</summary>
internal sealed record InstantRestoreRequest(string Target, IRecoveryVault Access)
{
    public bool Foreground { get; init; }

    /// <summary>Gets whether a role or systemd runs the command, and so repeats it at every start.</summary>
    public bool IsSupervised { get; init; }

    public bool IsInRole { get; init; }

    /// <inheritdoc cref="RecoveryRequest.Name"/>
    public string? Name { get; init; }

    /// <summary>Gets the limit of background hydration in bytes per second: null for none, 0 to pause it.</summary>
    public long? HydrationRate { get; init; }

    /// <inheritdoc cref="RecoveryRequest.SnapshotNames"/>
    public IReadOnlyList<string> SnapshotNames { get; init; } = [];

    public SnapshotFilter? Filter { get; init; }

    public SnapshotUse Use { get; init; } = new();

    /// <inheritdoc cref="RecoveryRequest.ChooseAsync"/>
    public Func<VaultRepository, CancellationToken, Task<IReadOnlyList<Snapshot>>>? ChooseAsync { get; init; }

    /// <summary>Gets whether the arguments ask for the newest data, not for a snapshot or a point in time.</summary>
    public bool WantsLatest { get; init; }

    /// <summary>Gets the other arguments that decide the content. A resume with different ones is refused.</summary>
    public required string Identity { get; init; }

    /// <summary>Gets what fills a new skeleton. It runs again if it was interrupted, but never after a mount.</summary>
    public required Func<RecoverySession, Skeleton, CancellationToken, Task> BuildAsync { get; init; }

    /// <summary>Gets what finds a file that a finished target lacks, or has changed. Null for a database.</summary>
    public Func<VaultRepository, Snapshot, CancellationToken, Task<string?>>? FindDifferenceAsync { get; init; }

    /// <summary>Gets what runs once the target is usable. The progress is complete if nothing was mounted.</summary>
    public Action<RecoveryStatus>? OnReady { get; init; }

    public Action? OnHydrated { get; init; }
}
