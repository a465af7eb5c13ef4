using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>What a step is judged by.</summary>
/// <param name="Rules">The rules.</param>
/// <param name="Channels">The names of the existing channels, oldest first.</param>
/// <param name="Mutes">Mutes, and the maintenance of cluster and roles as such .</param>
public sealed record AlertSettings(ImmutableArray<AlertRule> Rules, ImmutableArray<string> Channels, ImmutableArray<AlertMute> Mutes);
