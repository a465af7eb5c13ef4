using Holdfast.Contracts.Recoveries;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Recoveries;

/// <summary>The recovery that a command starts or resumes.</summary>
internal sealed record RecoveryRequest(RecoveryKind Kind, string StateDirectory)
{
    /// <summary>Gets the name in lists. The default is the kind and the start of the ID.</summary>
    public string? Name { get; init; }

    /// <summary>Gets the vault; null if no snapshot is used.</summary>
    public IRecoveryVault? Access { get; init; }

    /// <summary>Gets the snapshots as typed. On a resume, <c>latest</c> is the snapshot that it was at first.</summary>
    public IReadOnlyList<string> SnapshotNames { get; init; } = [];

    public SnapshotFilter? Filter { get; init; }

    public SnapshotUse Use { get; init; } = new();

    /// <summary>Gets what chooses the snapshots of a new recovery, instead of <see cref="SnapshotNames"/>.</summary>
    public Func<VaultRepository, CancellationToken, Task<IReadOnlyList<Snapshot>>>? ChooseAsync { get; init; }
}
