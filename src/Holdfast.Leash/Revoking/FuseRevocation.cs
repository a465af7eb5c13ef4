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
    private bool _isAborted;

    public override bool Step(RevocationPass pass)
    {
        if (pass is { Urgent: true, ProcessesOver: false })
            AbortVolumes();
        if (!pass.ProcessesOver && !pass.IsLast)
            return false;

        // Outermost first: it takes the mounts inside it along, whose paths can no longer be resolved.
        var mounts = MountTable.Read().FindAll(IsServed);
        mounts.Sort((one, other) => one.Target.Length - other.Target.Length);
        foreach (var mount in mounts)
            FileSystemMount.Detach(mount.Target, lazily: true);
        return mounts.Count == 0;
    }

    /// <summary>
    /// Fails all requests to a shared volume's mount, which stays in place. Its killed process cannot exit while one of
    /// its threads waits in the kernel for such a request, in order to drop a cache.
    /// </summary>
    public void AbortVolumes()
    {
        if (Interlocked.Exchange(ref _isAborted, true))
            return;
        foreach (var mount in MountTable.Read())
        {
            if (mount.FileSystem == SuspensionPolicy.SharedVolumes && IsServed(mount))
                FileSystemMount.Abort(mount.Target);
        }
    }

    private bool IsServed(MountTable.Entry mount) =>
        (mount.Target == directory || mount.Target.StartsWith(_prefix, StringComparison.Ordinal))
        && Revocations.IsFuseMount(mount.FileSystem, mount.Source, !mount.IsWritable);
}
