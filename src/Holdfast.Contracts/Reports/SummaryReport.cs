using System.Text.Json.Serialization;
using Holdfast.Contracts.Policies;

namespace Holdfast.Contracts.Reports;

/// <summary>The runs that ended in a period, and the state of protection now. Null means unknown.</summary>
/// <param name="Jobs">The jobs with a run in the period, those with problems first.</param>
/// <param name="Fleet">The fleet machines, those with problems first.</param>
/// <param name="Gaps">The coverage gaps, open ones first.</param>
/// <param name="Vaults">The vaults, the one that fills first at the top.</param>
/// <param name="Warnings">What the report lacks, and why.</param>
public sealed record SummaryReport(
    string Cluster,
    DateTimeOffset From,
    DateTimeOffset To,
    IReadOnlyList<RunSummary>? Jobs,
    IReadOnlyList<RunSummary>? Fleet,
    IReadOnlyList<ReportedGap>? Gaps,
    IReadOnlyList<ItemVerification>? Verification,
    IReadOnlyList<VaultCapacity> Vaults,
    IReadOnlyList<string> Warnings
)
{
    /// <summary>Gets the findings in one line, as in the subject of the email.</summary>
    public string Headline => ReportText.Headline(this);
}

/// <param name="Item">The item as KIND:NAME.</param>
public sealed record ReportedGap(string Item, string Kind, string Reason, bool Accepted)
{
    /// <summary>Gets the name to show, such as <c>/srv/data on a</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DisplayName => DisplayNames.OfItem(Item);
}

/// <summary>The last test restore of an item, or the last check of a fleet machine's vault.</summary>
/// <param name="Item">The item as KIND:NAME.</param>
/// <param name="Status">passed, failed, unverified or unknown.</param>
public sealed record ItemVerification(string Item, string Status, DateTimeOffset? At)
{
    public const string Passed = "passed";
    public const string Failed = "failed";
    public const string Unverified = "unverified";

    /// <summary>Gets the name to show, such as <c>/srv/data on a</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DisplayName => DisplayNames.OfItem(Item);
}
