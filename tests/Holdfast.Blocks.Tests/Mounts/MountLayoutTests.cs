using System.Globalization;
using Holdfast.Blocks.Mounts;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Tests.Mounts;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class MountLayoutTests
{
    [Fact]
    public void Snapshots_of_one_second_are_numbered_and_latest_links_to_the_last()
    {
        var root = MountLayout.Build(
            [
                At("b", "2026-01-02T03:04:05.9+01:00"),
                At("a", "2026-01-02T03:04:05.1+01:00"),
                At("c", "2020-01-01T00:00:00Z"),
            ],
            SnapshotFilter.All
        );

        var names = root.Children["snapshots"].Children;
        Assert.Equal(
            ["2020-01-01T00:00:00Z", "2026-01-02T03:04:05+01:00", "2026-01-02T03:04:05+01:00-1", "latest"],
            names.Keys
        );
        Assert.Equal("b", names[names["latest"].LinkTarget!].Snapshot!.Id);
    }

    [Fact]
    public void Any_text_in_a_tag_or_host_name_becomes_one_valid_name()
    {
        var snapshot = At("a", "2020-01-01T00:00:00Z") with
        {
            Hostname = "../../ids",
            Tags = ["", ".", "..", "a/b", "a\0b", new('x', 2000)],
        };

        var root = MountLayout.Build([snapshot], SnapshotFilter.All);

        Assert.Equal([".._.._ids"], root.Children["hosts"].Children.Keys);
        Assert.Equal(["_", "__", "a_b", new string('x', 255)], root.Children["tags"].Children.Keys);
        Assert.All(root.Children["tags"].Children.Values, tag => Assert.Equal(2, tag.Children.Count));
    }

    private static Snapshot At(string id, string time) =>
        new()
        {
            Id = id,
            Time = DateTimeOffset.Parse(time, CultureInfo.InvariantCulture),
            Tree = default,
        };
}
