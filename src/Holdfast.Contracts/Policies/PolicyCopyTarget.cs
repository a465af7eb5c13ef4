using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Holdfast.Configuration;

namespace Holdfast.Contracts.Policies;

/// <summary>A vault to which a policy copies the backups in its first vault.</summary>
public sealed record PolicyCopyTarget
{
    /// <summary>Gets the vault's registered name.</summary>
    public required string Vault { get; init; }

    /// <summary>Gets when to copy. The default is three times in each RPO, and at least hourly.</summary>
    public string? Schedule
    {
        get;
        init => field = StoredSpelling.Schedule(value);
    }

    /// <summary>Gets when copying may run, such as <c>22:00-06:00</c>; empty for any time.</summary>
    public ImmutableArray<string> Window
    {
        get;
        init => field = value.IsDefault ? [] : value;
    } = [];

    /// <summary>Gets the upload limit per second of each item's job, such as <c>10MiB</c>.</summary>
    public string? Bandwidth { get; init; }

    /// <summary>Gets which copies are kept. The default is the policy's retention.</summary>
    public PolicyRetention? Retention { get; init; }

    /// <summary>Gets how old the newest copy may be. The default is what the policy and the schedule imply.</summary>
    [JsonPropertyName("rpoSeconds"), JsonConverter(typeof(SecondsConverter))]
    public TimeSpan? Rpo { get; init; }
}
