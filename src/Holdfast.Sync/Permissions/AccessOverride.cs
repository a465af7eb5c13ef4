using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Permissions;

/// <summary>The owner and permissions that a one-way sync gives in place of the source's.</summary>
/// <param name="Umask">If set, the destination decides the permissions, as for a file that a program creates there.</param>
public sealed record AccessOverride(uint? Uid = null, uint? Gid = null, uint? Umask = null)
{
    private const uint SetGid = (uint)UnixFileMode.SetGroup;

    /// <param name="current">What the destination has at the path, if it is of the same kind.</param>
    /// <param name="parent">The nearest directory above it at the destination.</param>
    internal EntryMetadata Apply(EntryMetadata source, EntryKind kind, EntryMetadata? current, EntryMetadata? parent)
    {
        var result = source with { Uid = Uid ?? source.Uid, Gid = Gid ?? source.Gid };
        if (Umask is not { } umask || kind == EntryKind.Symlink)
            return result;

        var model = current ?? Inherit(source.Mode, kind, parent ?? EntryMetadata.None, umask);
        return result
            .With(PosixAcl.AccessName, model.Find(PosixAcl.AccessName))
            .With(PosixAcl.DefaultName, model.Find(PosixAcl.DefaultName))
            .With(WindowsMetadata.Acl, model.Find(WindowsMetadata.Acl)) with
        {
            Mode = model.Mode,
        };
    }

    // Files are built in a private directory, so the kernel cannot do this.
    private static EntryMetadata Inherit(uint requested, EntryKind kind, EntryMetadata parent, uint umask)
    {
        var inherited = parent.Find(PosixAcl.DefaultName);
        var mode = requested & PosixAcl.PermissionBits & (inherited is null ? ~umask : PosixAcl.ModeOf(inherited));
        var file = new EntryMetadata { Mode = mode }.With(
            PosixAcl.AccessName,
            inherited is null ? null : PosixAcl.WithMode(inherited, mode)
        );
        return kind == EntryKind.Directory
            ? file.With(PosixAcl.DefaultName, inherited) with
            {
                Mode = mode | (parent.Mode & SetGid),
            }
            : file;
    }
}
