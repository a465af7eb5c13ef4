using Holdfast.Leash.Mounts;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Revoking;

/// <summary>Detaches the FUSE mounts that a unit served at or under a directory.</summary>
/// <remarks>
/// It never opens a mount: that fails when the server is dead and blocks while it is frozen. A lazy unmount is enough,
/// because such a mount writes only through its server, and a detached one does not keep the disk beneath it busy.
/// </remarks>
internal sealed class FuseRevocation(string directory) : Revocation
{
    private readonly string _prefix = directory.TrimEnd('/') + "/";

    public override bool Step(RevocationPass pass)
    {
        if (!pass.ProcessesOver && !pass.IsLast)
            return false;

        // Outermost first: it takes the mounts inside it along, whose paths can no longer be resolved.
        var mounts = MountTable.Read().FindAll(IsServed);
        mounts.Sort((one, other) => one.Target.Length - other.Target.Length);
        foreach (var mount in mounts)
            FileSystemMount.Detach(mount.Target, lazily: true);
        return mounts.Count == 0;
    }

    private bool IsServed(MountTable.Entry mount) =>
        (mount.Target == directory || mount.Target.StartsWith(_prefix, StringComparison.Ordinal))
        && Revocations.IsFuseMount(mount.FileSystem, mount.Source, !mount.IsWritable);
}
