using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>A plan item on its way to becoming an operation.</summary>
internal sealed class Step(PlanItem item, Comparison comparison)
{
    public PlanItem Item => item;

    public SyncPath Path => item.Path;

    public SyncEntry Current => comparison.Current;

    /// <summary>Gets or sets the other side's entry. Only its hash and link group may change.</summary>
    public SyncEntry Incoming { get; set; } = comparison.Incoming;

    public OperationKind Kind { get; set; } =
        (comparison.Decision.Verdict, comparison.Incoming.Kind) switch
        {
            (Verdict.Delete, _) => OperationKind.Delete,
            (not Verdict.Put, _) => OperationKind.SetMetadata,
            (_, EntryKind.Directory) => OperationKind.CreateDirectory,
            (_, EntryKind.Symlink) => OperationKind.CreateSymlink,
            _ => OperationKind.Write,
        };

    public EntryReference? Origin { get; private set; }

    public VersionVector OriginVersion { get; set; }

    /// <summary>Gets or sets the name of the conflict copy.</summary>
    public SyncPath? ConflictCopy { get; set; }

    /// <summary>Gets or sets whether the conflict copy has already arrived from another endpoint.</summary>
    public bool ConflictCopyExists { get; set; }

    /// <summary>Gets or sets whether it sends a hard-linked file whose other names wait for it.</summary>
    public bool LeadsLinkGroup { get; set; }

    /// <summary>Gets whether both sides are equal afterwards, so that the target's journal entry needs no look.</summary>
    public bool IsFinal => !comparison.Decision.IsResolution && comparison.Decision.Version == Incoming.Version;

    /// <summary>Gets whether the result has other metadata than the other side's file, and so cannot be its link.</summary>
    public bool HasOwnMetadata => comparison.Decision.Metadata is not null;

    public void Reuse(OperationKind kind, SyncEntry origin) => (Kind, Origin) = (kind, origin.Reference);

    public SyncOperation ToOperation() =>
        new()
        {
            Kind = Kind,
            Entry = Incoming with
            {
                Version = comparison.Decision.Version,
                Parts = IsFinal ? Incoming.Parts : comparison.Decision.Parts,
                Metadata = comparison.Decision.Metadata ?? Incoming.Metadata,
            },
            ExpectedSequence = Current.Sequence,
            IsResolution = comparison.Decision.IsResolution,
            ConflictPath = ConflictCopyExists ? null : ConflictCopy,
            Origin = Origin,
            OriginVersion = OriginVersion,
        };
}
