using System.Collections.Immutable;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Clones;

/// <summary>The computer to which a machine's credential belongs, and the others that have used it.</summary>
/// <param name="Generation">How often an administrator has accepted another computer.</param>
internal sealed record MachineIdentity(SystemIds Ids, long Generation, ImmutableList<KnownClone> Clones)
{
    public static MachineIdentity Of(SystemIds? ids, long generation = 0) => new(ids ?? new(), generation, []);
}

internal sealed record KnownClone(FleetClone Details, SystemIds Ids);

/// <summary>The hashed IDs of an operating system and its hardware. An ID that was not sent matches any.</summary>
internal sealed record SystemIds(string? Machine = null, string? Hardware = null)
{
    public bool Contradicts(SystemIds other) => CompletedBy(other) != other.CompletedBy(this);

    public SystemIds CompletedBy(SystemIds other) => new(Machine ?? other.Machine, Hardware ?? other.Hardware);
}
