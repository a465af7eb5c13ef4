using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SizeEstimatesTests
{
    private static readonly Policy Declared = PolicySamples.Gold with
    {
        Things =
        [
            new()
            {
                Kind = ThingKind.Volume,
                Name = "/*",
                Exclude = ["*.tmp"],
            },
        ],
        Vaults = ["office"],
    };

    [Theory]
    [InlineData("create", true, 200L, true)]
    [InlineData("create", true, 199L, false)]
    [InlineData("create", false, 199L, false)]
    [InlineData("create", false, 200L, null)]
    [InlineData("create", true, null, null)]
    [InlineData("unchanged", true, 100L, true)]
    public void Only_items_that_are_new_and_fully_measured_are_said_to_fit(
        string secondJob,
        bool isComplete,
        long? free,
        bool? fits
    )
    {
        var preview = Estimate(new(1, 100, isComplete, []), new(2, 100, true, []), secondJob, free);

        Assert.Equal((3, 200), (preview.Size!.Files, preview.Size.Bytes));
        Assert.Equal(fits, Assert.Single(preview.Size.Vaults).Fits);
        Assert.Equal(fits == false, preview.Warnings.Any(warning => warning.Field == "vaults"));
        Assert.Equal(!isComplete, preview.Size.Summary[0].Contains("at least", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, true, "*.tmp")]
    [InlineData(false, false, "*.tmp")]
    [InlineData(false, true)]
    public void A_pattern_is_named_only_if_complete_walks_found_it_nowhere(
        bool isNamed,
        bool isComplete,
        params string[] unmatched
    )
    {
        var preview = Estimate(new(1, 1, true, ["*.tmp", "/proc/*"]), new(1, 1, isComplete, unmatched), "create", 9);

        Assert.Equal(
            isNamed ? [new("things[0].exclude", "'*.tmp' matches nothing now.")] : [],
            preview.Warnings.ToList()
        );
    }

    [Theory]
    [InlineData(0, null, "has no data to back up")]
    [InlineData(1, "/data/private", "cannot read /data/private")]
    public void An_item_whose_backup_would_not_succeed_is_named(long bytes, string? denied, string finding)
    {
        var preview = Estimate(new(1, 1, true, []), new(1, bytes, denied is null, [], denied), "create", 9);

        Assert.Contains(finding, Assert.Single(preview.Warnings).Message);
    }

    private static PolicyPreview Estimate(SourceSize first, SourceSize second, string secondJob, long? free)
    {
        ProtectedThing root = new(ThingKind.Volume, "/", "a", null, ["/"], ["*.tmp", "/proc/*"]);
        ProtectedThing data = new(ThingKind.Volume, "/data", "a", null, ["/data"], ["*.tmp"]);
        PolicyPreview preview = new(
            [],
            [],
            "",
            [
                new("one", "create", "backup", root.Key, "office", ""),
                new("two", secondJob, "backup", data.Key, "office", ""),
            ]
        );
        return SizeEstimates.AddTo(preview, Declared, [(root, first), (data, second)], _ => free);
    }
}
