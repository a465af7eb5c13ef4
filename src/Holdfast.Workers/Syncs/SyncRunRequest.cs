using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Selecting;

namespace Holdfast.Workers.Syncs;

/// <summary>A validated <c>holdfast sync run</c> command.</summary>
internal sealed record SyncRunRequest
{
    public required SyncLocation Source { get; init; }

    public required SyncLocation Destination { get; init; }

    public required SyncRule Rule { get; init; }

    public required FolderSettings Settings { get; init; }

    public required BrakeOptions Brake { get; init; }

    /// <summary>Gets rsync's rules; null if none of its options was given.</summary>
    public TransferRules? Transfer { get; init; }

    public required SshOptions Ssh { get; init; }

    /// <summary>Gets the ssh options as they were typed, for a suggested command.</summary>
    public required IReadOnlyList<string> SshArguments { get; init; }

    public long? BandwidthLimit { get; init; }

    public bool Watch { get; init; }

    public bool DryRun { get; init; }

    public bool ListChanges { get; init; }

    public bool AllowMassChange { get; init; }
}
