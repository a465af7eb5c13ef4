using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Coverage;

/// <summary>Everything that holds data, with its protection.</summary>
/// <param name="Warnings">What could not be observed, and therefore does not count.</param>
public sealed record CoverageReport(IReadOnlyList<CoverageItem> Items, IReadOnlyList<string> Warnings)
{
    /// <summary>Gets what a check found in each damaged vault, by the vault's name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? DamagedVaults { get; init; }

    /// <summary>Gets advice that is no gap, such as on backups that no recovery key protects.</summary>
    public IReadOnlyList<string> Notices
    {
        get;
        init => field = value ?? [];
    } = [];

    public CoverageSummary Summary =>
        new(
            Items.Count,
            Items.Count(item => item.Protected),
            Items.Sum(item => item.Gaps.Count(gap => gap.Accepted is null)),
            Items.Sum(item => item.Gaps.Count(gap => gap.Accepted is not null))
        );
}

/// <param name="Protected">The number of items without a gap.</param>
public sealed record CoverageSummary(int Items, int Protected, int OpenGaps, int AcceptedGaps);
