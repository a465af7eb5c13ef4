using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Selecting;
using Holdfast.Sync.Sessions;

namespace Holdfast.Workers.Syncs;

/// <summary>A validated <c>holdfast sync run</c> command.</summary>
internal sealed record SyncRunRequest
{
    public required SyncLocation Source { get; init; }

    /// <summary>Gets the command's sources after its first. See <see cref="SyncSources"/>.</summary>
    public IReadOnlyList<SyncLocation> FurtherSources { get; init; } = [];

    /// <summary>Gets the names of the source and of the files beside it that share its sync, or none.</summary>
    public IReadOnlyList<string> FileNames { get; init; } = [];

    /// <summary>Gets whether a source without a trailing slash is copied with its name, as in rsync.</summary>
    public bool CopiesSourceName { get; init; }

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

    public bool ShowStatistics { get; init; }

    public bool HumanReadable { get; init; }

    public bool AllowMassChange { get; init; }

    public bool NumericIds { get; init; }

    /// <summary>Gets how owners are matched. On one machine, names and numbers mean the same.</summary>
    public AccessRules Access =>
        NumericIds || (Source.Host is null && Destination.Host is null) ? AccessRules.Numbers : AccessRules.Names;
}
