using System.Buffers.Binary;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;

namespace Holdfast.Sync.Tests.Permissions;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class AccessIntersectionTests
{
    private static readonly uint[] Ids = [1, 2, 3];

    [Theory]
    [InlineData("2770 0:2001", "755 0:0", "2750 0:2001")]
    [InlineData("640 5:5", "604 5:5", "600 5:5")]
    [InlineData("1777 0:0", "775 0:0", "1775 0:0")]
    [InlineData("660 5:9", "660 6:9", "660 0:9")]
    public void Usual_modes_combine_without_an_ACL(string a, string b, string expected) =>
        Assert.Equal(Parse(expected), AccessIntersection.Of(Parse(a), Parse(b), EntryKind.Directory));

    [Fact]
    public void A_privilege_survives_only_if_both_sides_have_it()
    {
        var capable = Parse("4755 0:0").With("security.capability", [1]);

        Assert.Equal(Parse("755 0:0"), AccessIntersection.Of(capable, Parse("755 0:0"), EntryKind.File));
        Assert.Equal(0u, AccessIntersection.Of(capable, Parse("4755 5:0"), EntryKind.File)!.Mode >> 9);
    }

    [Fact]
    public void Different_Windows_ACLs_are_not_combined() =>
        Assert.Null(
            AccessIntersection.Of(
                Parse("700 0:0").With("security.NTACL", [1]),
                Parse("700 0:0").With("security.NTACL", [2]),
                EntryKind.File
            )
        );

    [Fact]
    public void No_account_gains_access_whatever_groups_it_is_in()
    {
        var random = new Random(42);
        for (var round = 0; round < 3000; round++)
        {
            var (a, b) = (RandomAccess(random), RandomAccess(random));

            var result = AccessIntersection.Of(a, b, EntryKind.File)!;
            var withoutAcl = a with { Attributes = [], Mode = PosixAcl.Of(a).ModeWithoutAcl };

            Assert.Equal(result, AccessIntersection.Of(b, a, EntryKind.File));
            Assert.True(result.Uid == 0 || (result.Uid == a.Uid && result.Uid == b.Uid));
            foreach (var (user, groups, wanted) in Requests())
            {
                var had = Allows(a, user, groups, wanted);
                Assert.False(
                    Allows(result, user, groups, wanted) && !(had && Allows(b, user, groups, wanted)),
                    $"round {round}"
                );
                Assert.False(Allows(withoutAcl, user, groups, wanted) && !had, $"round {round}");
            }
        }
    }

    private static IEnumerable<(uint User, uint[] Groups, int Wanted)> Requests() =>
        from user in Ids.Append(4u)
        from members in Enumerable.Range(0, 8)
        from wanted in (int[])[1, 2, 4, 6]
        select (user, Ids.Where((_, bit) => ((members >> bit) & 1) == 1).ToArray(), wanted);

    // The access check of acl(5), on the attribute's bytes.
    private static bool Allows(EntryMetadata file, uint user, uint[] groups, int wanted)
    {
        var (owner, mask, other) = ((int)file.Mode >> 6, (int)(file.Mode >> 3) & 7, (int)file.Mode);
        if (user == file.Uid)
            return Has(owner);
        if (mask == 0 || file.Find(PosixAcl.AccessName) is not { } acl)
            return Has(groups.Contains(file.Gid) ? mask : other);

        var entries = acl[4..]
            .Chunk(8)
            .Select(one => (Tag: one[0], Bits: one[2], Id: BitConverter.ToUInt32(one, 4)))
            .ToList();
        var matches = entries.FindAll(one => one.Tag == 2 && one.Id == user);
        if (matches.Count == 0)
            matches = entries.FindAll(one => one.Tag is 4 or 8 && groups.Contains(one.Tag == 4 ? file.Gid : one.Id));
        return matches.Count == 0 ? Has(other) : matches.Exists(one => Has(one.Bits & mask));

        bool Has(int bits) => (bits & wanted) == wanted;
    }

    private static EntryMetadata RandomAccess(Random random)
    {
        var file = new EntryMetadata
        {
            Mode = (uint)((Bits() << 6) | (Bits() << 3) | Bits()),
            Uid = (uint)random.Next(3),
            Gid = (uint)random.Next(1, 4),
        };
        List<byte> acl = [2, 0, 0, 0];
        Add(1, (int)file.Mode >> 6, uint.MaxValue);
        foreach (var id in Ids.Where(_ => random.Next(3) == 0))
            Add(2, Bits(), id);
        Add(4, Bits(), uint.MaxValue);
        foreach (var id in Ids.Where(_ => random.Next(3) == 0))
            Add(8, Bits(), id);
        Add(16, (int)file.Mode >> 3, uint.MaxValue);
        Add(32, (int)file.Mode, uint.MaxValue);
        return random.Next(3) == 0 ? file : file.With(PosixAcl.AccessName, [.. acl]);

        int Bits() => random.Next(8) | random.Next(8);

        void Add(byte tag, int bits, uint id)
        {
            byte[] entry = [tag, 0, (byte)(bits & 7), 0, 0, 0, 0, 0];
            BinaryPrimitives.WriteUInt32LittleEndian(entry.AsSpan(4), id);
            acl.AddRange(entry);
        }
    }

    private static EntryMetadata Parse(string text)
    {
        var parts = text.Split(' ', ':');
        return new()
        {
            Mode = Convert.ToUInt32(parts[0], 8),
            Uid = Convert.ToUInt32(parts[1], 10),
            Gid = Convert.ToUInt32(parts[2], 10),
        };
    }
}
