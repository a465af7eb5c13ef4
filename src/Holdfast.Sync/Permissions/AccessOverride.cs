using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Permissions;

/// <summary>The owner and permissions that a one-way sync gives in place of the source's.</summary>
/// <param name="Umask">If set, the destination decides the permissions, as for a file that a program creates there.</param>
public sealed record AccessOverride(uint? Uid = null, uint? Gid = null, uint? Umask = null)
{
    /// <summary>The ID that <c>chown</c> ignores: an existing file keeps its own, a new one its creator's.</summary>
    public const uint Unchanged = uint.MaxValue;

    private const uint SetUid = (uint)UnixFileMode.SetUser;
    private const uint SetGid = (uint)UnixFileMode.SetGroup;

    /// <summary>Reads this process's umask. The system call would also set it, for every thread.</summary>
    public static uint ReadUmask()
    {
        var line = File.ReadLines("/proc/self/status").First(one => one.StartsWith("Umask:", StringComparison.Ordinal));
        return Convert.ToUInt32(line["Umask:".Length..].Trim(), 8);
    }

    /// <summary>Replaces <see cref="Unchanged"/> with the IDs of an actual file.</summary>
    internal static EntryMetadata Resolve(EntryMetadata wanted, EntryMetadata? actual) =>
        actual is null || (wanted.Uid != Unchanged && wanted.Gid != Unchanged)
            ? wanted
            : wanted with
            {
                Uid = wanted.Uid == Unchanged ? actual.Uid : wanted.Uid,
                Gid = wanted.Gid == Unchanged ? actual.Gid : wanted.Gid,
            };

    /// <param name="current">What the destination has at the path, if it is of the same kind.</param>
    /// <param name="parent">The nearest directory above it at the destination.</param>
    internal EntryMetadata Apply(EntryMetadata source, EntryKind kind, EntryMetadata? current, EntryMetadata? parent)
    {
        var result = Resolve(source with { Uid = Uid ?? source.Uid, Gid = Gid ?? source.Gid }, current);
        if (result.Gid == Unchanged && parent is not null && (parent.Mode & SetGid) != 0)
            result = result with { Gid = parent.Gid };

        // A program must not come to run as whoever happens to own its copy.
        var dropped = (Uid == Unchanged ? SetUid : 0) | (Gid == Unchanged ? SetGid : 0);
        if (kind == EntryKind.File && (result.Mode & dropped) != 0)
            result = result with { Mode = result.Mode & ~dropped };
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
