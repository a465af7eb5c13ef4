using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Policies;

/// <summary>What shall be protected, where to, when and how well: compiled into jobs by the compiler, measured by the compliance report.</summary>
public sealed record Policy
{
    /// <summary>How long a name may be: the names of a policy's jobs begin with it, and have room for the rest.</summary>
    public const int LongestName = 24;

    /// <summary>Gets the name: 1 to <see cref="LongestName"/> of a-z, 0-9 and '-'.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// Gets its first name, if it has been renamed. In a change, null keeps it. Needs record format 5.
    /// </summary>
    public string? Id { get; init; }

    /// <summary>Gets what the names of its jobs begin with, and what its snapshots record as their owner.</summary>
    [JsonIgnore]
    public string Identity => Id ?? Name;

    /// <summary>Gets what it is for, for people.</summary>
    public string? Description { get; init; }

    /// <summary>Gets whether it is suspended: its jobs stay, offline.</summary>
    public bool Suspended { get; init; }

    /// <summary>Gets the account that its jobs run as, which must be able to read all of it; null for the usual one of jobs, nobody.</summary>
    public string? User { get; init; }

    /// <summary>Gets what it protects.</summary>
    public ImmutableArray<PolicyThing> Things { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets what it protects on fleet machines. Null for nothing, which earlier releases can read. Needs record format 3.</summary>
    public IReadOnlyList<PolicyFleetItem>? Fleet { get; init => field = value is { Count: > 0 } ? value : null; }

    /// <summary>Gets the vaults, by name. Each gets every thing, and the RPO is met when it is met in each. Fleet machines have their own vaults, which are copied to these.</summary>
    public ImmutableArray<string> Vaults { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets the vaults that get copies of the backups in the first one. Needs record format 5.</summary>
    public IReadOnlyList<PolicyCopyTarget>? Copies { get; init => field = value is { Count: > 0 } ? value : null; }

    /// <summary>Gets the vaults of its backups, followed by those of its copies.</summary>
    [JsonIgnore]
    public IEnumerable<string> AllVaults => Vaults.Concat(Copies?.Select(copy => copy?.Vault!) ?? []);

    /// <summary>Gets when backups run.</summary>
    public required PolicySchedule Schedule { get; init; }

    /// <summary>Gets the minimum consistency of its backups: <c>live</c>, <c>crash</c> or <c>application</c>. A run that cannot reach it fails. Null accepts any. Needs record format 3.</summary>
    public string? Consistency { get; init; }

    /// <summary>Gets which snapshots are kept. The default keeps all.</summary>
    public PolicyRetention Retention { get; init => field = value ?? new(); } = new();

    /// <summary>Gets how snapshots are verified. The default is a daily check of each vault.</summary>
    public PolicyVerification Verification { get; init => field = value ?? new(); } = new();

    /// <summary>Gets how much work may be lost, in time (the recovery point objective): the newest snapshot is never to be older. 1 minute to 1 year; null asks for nothing.</summary>
    [JsonPropertyName("rpoSeconds"), JsonConverter(typeof(SecondsConverter))]
    public TimeSpan? Rpo { get; init; }

    /// <summary>Gets how long it may take to be back at work (the recovery time objective). 1 second to 1 year; null asks for nothing.</summary>
    [JsonPropertyName("rtoSeconds"), JsonConverter(typeof(SecondsConverter))]
    public TimeSpan? Rto { get; init; }

    /// <summary>Gets, in an answer, which state of the policy this is; in a change, the state that it was made of: when the policy is another one meanwhile, nothing is changed. Null for whichever there is,
    /// <see cref="Revisions.None"/> for one that must not be there yet.</summary>
    public string? Revision { get; init; }

    /// <summary>Gets which channels hear of what concerns it; empty for those that the alert rules name.</summary>
    public ImmutableArray<string> AlertChannels { get; init => field = value.IsDefault ? [] : value; } = [];

    public PolicyCopyTarget? CopyTo(string vault) => Copies?.FirstOrDefault(copy => copy?.Vault == vault);

    public PolicyRetention RetentionIn(string vault) => CopyTo(vault)?.Retention ?? Retention;

    /// <summary>Returns the RPO that is stated for a vault.</summary>
    public TimeSpan? RpoIn(string vault) => CopyTo(vault) is { } copy ? copy.Rpo : Rpo;
}
