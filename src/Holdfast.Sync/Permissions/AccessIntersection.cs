using System.Numerics;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Permissions;

/// <summary>
/// Combines two sets of permissions so that every account gets at most what both gave it, whatever groups it is in.
/// The order of the two does not matter.
/// </summary>
internal static class AccessIntersection
{
    private const uint SetUid = (uint)UnixFileMode.SetUser;
    private const uint SetGid = (uint)UnixFileMode.SetGroup;
    private const uint Sticky = (uint)UnixFileMode.StickyBit;

    // Without a default ACL, new files get what the usual umask allows.
    private const uint ModeWithoutDefault = 0b111_101_101;

    // A default ACL's owner and owning group are those of a future file.
    private const uint Anybody = uint.MaxValue;

    /// <summary>Returns null if both have Windows or NFSv4 ACLs, and these differ. The mtime is the first one's.</summary>
    public static EntryMetadata? Of(EntryMetadata a, EntryMetadata b, EntryKind kind)
    {
        var result = a with { Attributes = [] };
        foreach (var name in a.Attributes.Concat(b.Attributes).Select(attribute => attribute.Name).Distinct())
        {
            var (first, second) = (a.Find(name), b.Find(name));
            if (AreEqual(first, second))
                result = result.With(name, first);
            else if (first is not null && second is not null && MetadataReader.IsForeignAcl(name))
                return null;
            else if (name == PosixAcl.DefaultName)
                result = result.With(name, Intersect(Default(first), Default(second)).Acl.Encode());
            else if (name is not (PosixAcl.AccessName or MetadataReader.Capability))
                result = result.With(name, Choose(first, second));
        }

        if (
            (a.Mode, a.Uid, a.Gid) == (b.Mode, b.Uid, b.Gid)
            && AreEqual(a.Find(PosixAcl.AccessName), b.Find(PosixAcl.AccessName))
        )
            return result;

        var (acl, uid, gid) = Intersect(new(PosixAcl.Of(a), a.Uid, a.Gid), new(PosixAcl.Of(b), b.Uid, b.Gid));
        return result.With(PosixAcl.AccessName, acl.IsExtended ? acl.Encode() : null) with
        {
            Mode = acl.Mode | SpecialBits(a, b, kind, gid),
            Uid = uid,
            Gid = gid,
        };
    }

    /// <summary>Restricts a file to what another version allows. Its other attributes stay its own.</summary>
    public static EntryMetadata Restrict(EntryMetadata own, EntryMetadata limit)
    {
        var acl = (limit with { Attributes = [] }).With(PosixAcl.AccessName, limit.Find(PosixAcl.AccessName));
        return Of(own, acl, EntryKind.File)!;
    }

    /// <summary>
    /// Gives the entry of an endpoint that cannot set owners the other's owner. There, all files belong to the sync's
    /// account and often to its private group, which says nothing about access.
    /// </summary>
    public static EntryMetadata WithOwnerOf(EntryMetadata metadata, EntryMetadata other) =>
        metadata with
        {
            Uid = other.Uid,
            Gid = metadata.Gid == metadata.Uid ? other.Gid : metadata.Gid,
        };

    private static (PosixAcl Acl, uint Uid, uint Gid) Intersect(Grants a, Grants b)
    {
        // An owner can change the mode, so neither of two may stay it.
        var uid = a.Uid == b.Uid ? a.Uid : 0;
        var other = a.Acl.Other & b.Acl.Other;
        var groups = a.Groups.Keys.Union(b.Groups.Keys).ToDictionary(id => id, id => a.OfGroup(id) & b.OfGroup(id));
        var gid = new[] { a.Gid, b.Gid }.MaxBy(id => (BitOperations.PopCount((uint)groups[id]), -(long)id));
        var least = groups.Values.Aggregate(other, (all, one) => all & one);
        var most = groups.Values.Aggregate(other, (all, one) => all | one);
        var acl = new PosixAcl(a.Acl.Owner & b.Acl.Owner, groups[gid], other)
        {
            Groups = groups.Where(group => group.Key != gid && group.Value != other).ToDictionary(),
            Users = a
                .Users.Keys.Union(b.Users.Keys)
                .Where(id => id != uid && id != 0 && NeedsEntry(id))
                .ToDictionary(id => id, id => a.OfUser(id) & b.OfUser(id)),
        };
        return (acl, uid, gid);

        // Without an entry, the account's groups decide. They may give it too much, or less than it can have.
        bool NeedsEntry(uint id) =>
            (most & ~(a.Users.GetValueOrDefault(id, 7) & b.Users.GetValueOrDefault(id, 7))) != 0
            || (a.OfUser(id) & b.OfUser(id) & ~least) != 0;
    }

    private static uint SpecialBits(EntryMetadata a, EntryMetadata b, EntryKind kind, uint gid)
    {
        var sticky = (a.Mode | b.Mode) & Sticky;
        if (kind == EntryKind.Directory)
            return sticky | (((a.Gid == gid ? a.Mode : 0) | (b.Gid == gid ? b.Mode : 0)) & SetGid);
        return sticky | (a.Mode & b.Mode & ((a.Uid == b.Uid ? SetUid : 0) | (a.Gid == b.Gid ? SetGid : 0)));
    }

    private static Grants Default(byte[]? value) =>
        new(PosixAcl.Of(value is null ? ModeWithoutDefault : PosixAcl.ModeOf(value), value), Anybody, Anybody);

    private static bool AreEqual(byte[]? a, byte[]? b) => a is null ? b is null : b is not null && a.SequenceEqual(b);

    private static byte[]? Choose(byte[]? a, byte[]? b) =>
        a is null || (b is not null && a.AsSpan().SequenceCompareTo(b) < 0) ? b : a;

    /// <summary>What one side is certain to allow.</summary>
    private sealed record Grants(PosixAcl Acl, uint Uid, uint Gid)
    {
        public Dictionary<uint, int> Users { get; } = new(Acl.Users) { [Uid] = Acl.Owner };

        // Two entries of one group do not add up: a request must be allowed by one of them.
        public Dictionary<uint, int> Groups { get; } =
            new(Acl.Groups) { [Gid] = Math.Max(Acl.Group, Acl.Groups.GetValueOrDefault(Gid)) };

        private int Least => Groups.Values.Aggregate(Acl.Other, (all, one) => all & one);

        public int OfUser(uint id) => Users.GetValueOrDefault(id, Least);

        public int OfGroup(uint id) => Groups.GetValueOrDefault(id, Least);
    }
}
