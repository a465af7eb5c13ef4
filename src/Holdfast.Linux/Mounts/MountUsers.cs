using Holdfast.Linux.Processes;

namespace Holdfast.Linux.Mounts;

/// <summary>A process or a mount that keeps a file system alive.</summary>
/// <param name="ProcessId">0 for another mount in this namespace, which belongs to no process.</param>
/// <param name="MountPoint">Where the other mount is; null if the process has a file open.</param>
public sealed record MountUser(int ProcessId, string Program, string? MountPoint = null)
{
    private const int Named = 5;

    public bool HasOpenFile => MountPoint is null;

    public static string Describe(IReadOnlyList<MountUser> users) =>
        string.Join(", ", users.Take(Named)) + (users.Count > Named ? $" and {users.Count - Named} more" : "");

    public override string ToString()
    {
        var text =
            ProcessId == 0 ? $"the bind mount {MountPoint}"
            : HasOpenFile ? $"process {ProcessId} ({Program})"
            : $"process {ProcessId} ({Program}) through {MountPoint} in its mount namespace";
        return string.Concat(text.Select(character => char.IsControl(character) ? '?' : character));
    }
}

/// <summary>Finds what would lose a file system if its server stopped, in every visible mount namespace.</summary>
public static class MountUsers
{
    /// <param name="mount">A mount of this namespace. It may have been unmounted since.</param>
    public static List<MountUser> Find(MountedFileSystem mount)
    {
        var own = Table.Of("self");
        var original = own.Mounts.Find(one => one.Id == mount.Id && one.Device == mount.DeviceNumber);
        var here = own.Mounts.FindAll(one => one.Device == mount.DeviceNumber);
        var ownNamespace = ProcessFiles.MountNamespaceOf("self");
        var elsewhere =
            from id in ProcessFiles.Others()
            group id by ProcessFiles.MountNamespaceOf($"{id}") into members
            where members.Key is not null && members.Key != ownNamespace
            from copy in Remaining(Table.Of($"{members.First()}"), here).Take(1)
            from id in members
            select new MountUser(id, ProcessFiles.NameOf(id), copy.Target);
        return
        [
            .. ProcessFiles
                .FindUsersOfDevice(mount.DeviceNumber)
                .Select(id => new MountUser(id, ProcessFiles.NameOf(id)))
                .Concat(elsewhere)
                .DistinctBy(user => user.ProcessId),
            .. Remaining(own, here.FindAll(one => one == original))
                .Where(one => one != original)
                .Select(one => new MountUser(0, "", one.Target)),
        ];

        // An unmount also removes the copies that propagation made, such as those of systemd's services.
        IEnumerable<Entry> Remaining(Table table, List<Entry> unmounted)
        {
            var shared = unmounted.Where(one => own.ParentOf(one) is { IsShared: true });
            var origins = shared.Select(own.OriginOf).OfType<string>().ToList();
            return table.Mounts.Where(one =>
                one.Device == mount.DeviceNumber
                && !(table.ParentOf(one) is { Receives: true } && origins.Contains(table.OriginOf(one) ?? ""))
            );
        }
    }

    private sealed record Entry(string Id, string Parent, string Device, string Root, string Target, string[] Tags)
    {
        public bool IsShared => Tags.Any(tag => tag.StartsWith("shared:", StringComparison.Ordinal));

        public bool Receives => IsShared || Tags.Any(tag => tag.StartsWith("master:", StringComparison.Ordinal));
    }

    private sealed record Table(List<Entry> Mounts)
    {
        public static Table Of(string process) =>
            new([
                .. from line in ProcessFiles.Read(process, "mountinfo").Split('\n')
                let fields = line.Split(' ')
                let end = Array.IndexOf(fields, "-")
                where end >= 6
                select new Entry(fields[0], fields[1], fields[2], fields[3], fields[4], fields[6..end]),
            ]);

        public Entry? ParentOf(Entry mount) => Mounts.Find(one => one.Id == mount.Parent);

        /// <summary>Names the directory beneath a mount in the same way for every namespace.</summary>
        public string? OriginOf(Entry mount) =>
            ParentOf(mount) is { } parent && mount.Target.StartsWith(parent.Target, StringComparison.Ordinal)
                ? $"{parent.Device}:{parent.Root.TrimEnd('/')}{mount.Target[parent.Target.TrimEnd('/').Length..]}"
                : null;
    }
}
