using System.Text.Json.Serialization;
using Holdfast.Contracts.Coverage;

namespace Holdfast.Contracts.Status;

/// <summary>GET /api/v1/overview: what an administrator wants to know first.</summary>
/// <param name="Approvals">How many acts wait for a second person (waiting), and how many of them whoever asks could approve (forMe).</param>
/// <param name="Needs">What needs somebody, the most urgent first.</param>
/// <param name="Coverage">Null while it is unknown.</param>
/// <param name="Fleet">Null without a fleet server.</param>
public sealed record Overview(ClusterLight Cluster, ServiceInfo Service, DatabaseLight Database, IReadOnlyDictionary<string, int> Things, IReadOnlyDictionary<string, int> Alerts, IReadOnlyDictionary<string, int> Jobs, IReadOnlyList<Need> Needs, IReadOnlyDictionary<string, int> Approvals, CoverageSummary? Coverage = null, FleetSummary? Fleet = null);

/// <summary>The cluster in one light.</summary>
/// <param name="State">ok, degraded or no-quorum.</param>
/// <param name="Redundancy">Whether any one node may be lost now.</param>
public sealed record ClusterLight(string Name, string State, RedundancyLight Redundancy);

/// <summary>Whether any one node may be lost now, and if not, why.</summary>
/// <param name="State">redundant, at-risk or single-node. A single node cannot fail over, but has lost nothing.</param>
public sealed record RedundancyLight(bool Ok, string Sentence, string? State = null);

/// <summary>Where the management service is.</summary>
/// <param name="Since">Since when it answers there.</param>
/// <param name="MovedFrom">The node that had it before; null when none did.</param>
/// <param name="OutageSeconds">How long it was away in between: from the last sign of life of a lost node, or from when it was told to leave, to where it answers now; null when that was not measured.</param>
public sealed record ServiceInfo(string Node, string Epoch, DateTimeOffset Since, string? MovedFrom, double? OutageSeconds);

/// <summary>The repository database in one light.</summary>
/// <param name="State">ok, starting or down.</param>
/// <param name="Kind">sqlite or postgresql.</param>
/// <param name="Redundant">Whether the history survives the loss of a node; null with one member or an external database.</param>
/// <param name="Complete">Whether the database has all the history. GET /history lists what is missing.</param>
public sealed record DatabaseLight(string State, string Reason, string Kind, bool? Redundant = null, bool? Complete = null);

/// <summary>Something that needs somebody.</summary>
/// <param name="Severity">critical, warning or info.</param>
/// <param name="Link">The page of the console to look at.</param>
/// <param name="Because">The cause, where the sentence does not state it.</param>
public sealed record Need(string Severity, string Sentence, string? Hint, string? Link,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Because = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] SuggestedAction? Action = null);
