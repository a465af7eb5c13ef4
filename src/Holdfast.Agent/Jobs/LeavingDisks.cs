using System.Collections.Concurrent;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Jobs;

/// <summary>
/// The disks that are being unmounted on this node, each with its role. A worker that reads one would hold it, and with it the role's move, stop or failover: none begins before the disk is gone,
/// whatever the cluster's records say of the role by then.
/// </summary>
internal sealed class LeavingDisks
{
    private readonly ConcurrentDictionary<Disk, byte> _disks = new();

    /// <summary>Notes that a disk leaves, until the answer is disposed.</summary>
    public IDisposable Add(RoleName role, string folder)
    {
        var disk = new Disk(this, role, folder);
        _disks[disk] = 0;
        return disk;
    }

    /// <summary>Returns why no worker of a job may be at work now; null when none of these disks is in its way.</summary>
    public JobObstacle? Find(RoleSpec role, ResourceSpec job) =>
        role.Sync is null // A session opens no synced file, so an unmount never waits for it.
        && !_disks.IsEmpty && _disks.Keys.FirstOrDefault(disk => MayHold(role, job, disk)) is { } disk ? new($"the disk of {disk.Role} on {disk.Folder} is being unmounted", EndsWork: true) : null;

    /// <summary>Whether a path is on one of these disks, or has one below it.</summary>
    public bool Overlap(string path) => _disks.Keys.Any(disk => RoleDisks.Overlap(path, disk.Folder));

    private static bool MayHold(RoleSpec role, ResourceSpec job, Disk disk) =>
        role.Name == disk.Role // The job is one of the role's own resources.
        || role.Affinity.Any(other => other.Required && other.Role == disk.Role)
        || PathsOf(job).Any(path => RoleDisks.IsWithin(path, disk.Folder))
        || (!IsLeftOut(job, disk.Folder) && job.List("paths").Concat(job.Map("volumes").Keys).Any(path => RoleDisks.IsWithin(disk.Folder, path)));

    /// <summary>Every path that a job names: what it reads, and its vault, its spool and its scratch alike.</summary>
    private static IEnumerable<string> PathsOf(ResourceSpec job) =>
        job.Properties.Where(property => property.Key != "exclude").SelectMany(property => (IEnumerable<string?>)[property.Value.Text, .. property.Value.Items ?? [], .. property.Value.Entries?.Keys ?? []])
            .OfType<string>().Where(text => text.StartsWith('/'));

    private static bool IsLeftOut(ResourceSpec job, string folder) => job.List("exclude").Any(pattern => pattern.TrimEnd('*').TrimEnd('/') == folder.TrimEnd('/'));

    private sealed class Disk(LeavingDisks all, RoleName role, string folder) : IDisposable
    {
        public RoleName Role => role;

        public string Folder => folder;

        public void Dispose() => all._disks.TryRemove(this, out _);
    }
}
