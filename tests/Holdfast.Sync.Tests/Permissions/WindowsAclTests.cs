using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Tests.Permissions;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class WindowsAclTests
{
    private const string Owner = "010100000000000512000000";
    private const string Everyone = "010100000000000100000000";

    [Fact]
    public void The_order_of_parts_the_revision_and_unused_space_do_not_matter()
    {
        const string Entry = $"00101400ff011f00{Everyone}";
        var ownerFirst = $"010004841400000020000000000000002c000000{Owner}{Owner}02001c0001000000{Entry}";
        var listFirst = $"0100048c340000004000000000000000140000000400200001000000{Entry}00000000{Owner}{Owner}";

        Assert.Equal(ownerFirst, Convert.ToHexStringLower(Parse(listFirst).Encode()));
        Assert.Equal(ownerFirst, Convert.ToHexStringLower(Parse(ownerFirst).Encode()));
        Assert.StartsWith(
            "01000485",
            Convert.ToHexStringLower(Parse(ownerFirst).Encode(toSet: true)),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("0480", "0000", false)]
    [InlineData("0480", "0110", false)] // An inherited denial
    [InlineData("0480", "0100", true)]
    [InlineData("0490", "0000", true)]
    public void Blocked_inheritance_and_an_own_denial_are_restrictions(string control, string entry, bool restricts) =>
        Assert.Equal(restricts, Parse(Descriptor(control, entry)).Restricts);

    [Fact]
    public void A_damaged_descriptor_is_refused_or_encodes_to_a_valid_one()
    {
        var random = new Random(42);
        for (var i = 0; i < 5000; i++)
        {
            var bytes = Convert.FromHexString(Descriptor("0480", "0000"));
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            if (WindowsAcl.Parse(bytes.AsSpan(0, bytes.Length - random.Next(3))) is { } acl)
                Assert.Equal(acl.Encode(), WindowsAcl.Parse(acl.Encode())?.Encode());
        }
    }

    [Fact]
    public void Metadata_that_an_older_index_lacks_is_no_change()
    {
        var recorded = new EntryMetadata { Mode = 0b111_101_101 };
        var now = recorded.With(WindowsMetadata.Acl, [1]).With(WindowsMetadata.Flags, [2]);

        Assert.Equal(recorded, MetadataReader.Merge(recorded, WindowsMetadata.Complete(recorded, now)!, now));
        Assert.Null(WindowsMetadata.Complete(now, now.With(WindowsMetadata.Acl, [3])));
    }

    private static string Descriptor(string control, string entry) =>
        $"0100{control}14000000000000000000000020000000{Owner}02001c0001000000{entry}1400ff011f00{Everyone}";

    private static WindowsAcl Parse(string hex) =>
        Assert.IsType<WindowsAcl>(WindowsAcl.Parse(Convert.FromHexString(hex)));
}
