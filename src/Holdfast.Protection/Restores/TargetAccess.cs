using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>The owner and mode of a directory in a snapshot, for a new target that takes its place.</summary>
public sealed record TargetAccess(uint User, uint Group, uint Mode)
{
    private const uint OwnerBits = 0b111_000_000;
    private const uint GroupBits = 0b000_111_000;

    /// <summary>Returns null for the root of a snapshot, which has no metadata.</summary>
    public static async Task<TargetAccess?> FindAsync(
        IBlobSource source,
        BlobId root,
        string path,
        CancellationToken cancellationToken,
        AccountMap? accounts = null
    )
    {
        if (path.Split('/', StringSplitOptions.RemoveEmptyEntries) is not [.. var parents, var name])
            return null;
        var parent = await TreeRestore.FindAsync(source, root, string.Join('/', parents), cancellationToken);
        if ((await Tree.LoadAsync(source, parent, cancellationToken)).Find(name) is not { } node)
            return null;

        node = accounts?.Apply(node) ?? node;

        // With an ACL, the group's bits are its mask, which can allow more than the group may do.
        var hasAcl = node.ExtendedAttributes.Any(attribute => attribute.Name == "system.posix_acl_access");
        return new(node.Uid, node.Gid, (NodeMode.ToLinux(node.Mode) | OwnerBits) & ~(hasAcl ? GroupBits : 0));
    }

    /// <summary>Applies what this process may. The files in the target report a missing permission.</summary>
    internal unsafe void ApplyTo(TargetRoot target)
    {
        using var directory = target.Open(LinuxPath.Of(""), LibC.ReadOnly | LibC.Directory);
        byte empty = 0;
        _ = LibC.fchownat(directory.Number, &empty, User, Group, LibC.AtEmptyPath);
        _ = LibC.fchmod(directory.Number, Mode);
    }
}
