using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>What a step is judged by.</summary>
/// <param name="Rules">The rules.</param>
/// <param name="Channels">The names of the existing channels, oldest first.</param>
/// <param name="Mutes">Mutes, and the maintenance of cluster and roles as such .</param>
public sealed record AlertSettings(ImmutableArray<AlertRule> Rules, ImmutableArray<string> Channels, ImmutableArray<AlertMute> Mutes)
{
    /// <summary>Gets the minimum severity of each channel that has one.</summary>
    public ImmutableDictionary<string, AlertSeverity> MinSeverities { get; private init; } =
        ImmutableDictionary<string, AlertSeverity>.Empty;

    /// <summary>Gets what tells whether an alert's subject no longer exists.</summary>
    public Predicate<string> IsDeleted { get; init; } = _ => false;

    /// <summary>Gets whether every node can read a queued message with an outcome, as from record format 5.</summary>
    public bool StoresOutcomes { get; init; } = true;

    /// <summary>Gets whether no node would open a pending alert that does not hold, as from record format 5.</summary>
    public bool StoresPausedDelays { get; init; } = true;

    public static AlertSettings Of(
        ImmutableArray<AlertRule> rules,
        ImmutableArray<AlertChannel> channels,
        ImmutableArray<AlertMute> mutes
    ) =>
        new(rules, [.. channels.Select(channel => channel.Name)], mutes)
        {
            MinSeverities = channels
                .Where(channel => channel.MinSeverity is not null)
                .ToImmutableDictionary(channel => channel.Name, channel => channel.MinSeverity!.Value),
        };
}
