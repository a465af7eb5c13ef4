using System.Globalization;
using System.Net;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Names;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Accounts;

namespace Holdfast.Agent.Resources.Shares;

/// <summary>
/// <c>file-share</c>: a folder of the role's disk for clients of NFS or SMB. Each share has a server of its own, Debian's, that listens on the
/// role's addresses only: so it is a process of the role like any other, and moves and ends with it.
/// </summary>
internal sealed class FileShareType : IResourceType
{
    public const string TypeName = "file-share";
    public const string Nfs = "nfs", Smb = "smb";

    public string Name => TypeName;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        new("protocol", PropertyShape.Text, Required: true, "The protocol: nfs (version 4, with NFS-Ganesha) or smb (versions 2 and 3, with Samba)."),
        new("path", PropertyShape.Text, Required: true, "The directory to share. It must be on a disk in depends-on or, for smb, on one of the role's shared-volumes."),
        new("share", PropertyShape.Text, Required: false, "The name that clients use. The default is the resource's name."),
        new("port", PropertyShape.Text, Required: false, "The TCP port on the addresses in depends-on. The default is 2049 for nfs and 445 for smb."),
        new("read-only", PropertyShape.Text, Required: false, "Whether the share is read-only: yes or no (the default)."),
        new("clients", PropertyShape.List, Required: false, "Required for nfs: the allowed addresses and networks, such as 10.0.0.0/24, or * for all. A client's root is mapped to nobody."),
        new("users", PropertyShape.List, Required: false,
            "Required for smb, unless no-auth is set: the allowed accounts. "
            + "Set each password on the owner with 'smbpasswd -c STATE/smb.conf -a ACCOUNT'."),
        ServerAccess.Rule("For smb: whether everyone has guest access as nobody"),
        new("state", PropertyShape.Text, Required: false, "The directory for the server's recovery records and passwords, on the same disk. The default is .holdfast-share/NAME at the top of the disk. Required on a shared volume."),
    ];

    public IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource) =>
        ServerAccess.NewerKeysOf(resource);

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        string At(string property) => ResourceProperties.PathOf(role, resource, property);
        foreach (var problem in ResourceProperties.CheckChoice(role, resource, "protocol", Nfs, Smb)) yield return problem;
        foreach (var problem in ResourceProperties.CheckChoice(role, resource, "read-only", "yes", "no")) yield return problem;
        foreach (var problem in ServerAccess.Validate(role, resource)) yield return problem;
        if (resource.Text("path") is null) yield return new(At("path"), "is empty; give the directory to share.");
        foreach (var property in (string[])["path", "state"])
        {
            foreach (var problem in ResourceProperties.CheckAbsolutePath(role, resource, property)) yield return problem;
            if (resource.Text(property) is { } path && !path.All(IsPlain)) yield return new(At(property), $"'{path}' contains an unsupported character; use letters, digits and / . _ - space.");
            else if (resource.Text(property) is { } folder && folder.StartsWith('/') && role.SharedVolumes.IsEmpty && RoleDisks.Find(role, resource, folder) is null) yield return new(At(property), $"{folder} is not on a disk in depends-on, so it would be missing after a failover.");
        }

        // Which volume the path is on, only the volume's role tells.
        if (!role.SharedVolumes.IsEmpty && resource.Text("path") is { } shared && RoleDisks.Find(role, resource, shared) is null)
        {
            if (resource.Text("protocol") is Nfs) yield return new(At("protocol"), "is nfs, which cannot export a shared volume; use smb, or a disk in depends-on.");
            if (resource.Text("state") is null) yield return new(At("state"), "is missing; a share on a shared volume needs a directory there for the server's records, outside the share.");
        }

        if (resource.Text("share") is { } share && !(share.Length <= 80 && share.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-'))) yield return new(At("share"), $"'{share}' is not a valid share name; use at most 80 letters, digits, '_' and '-'.");
        foreach (var problem in ResourceProperties.CheckPort(role, resource)) yield return problem;
        if (NetworkNameType.AddressesOf(role, resource).Count == 0) yield return new(At("depends-on"), "names no ip-address of this role; a share needs an address to listen on.");
        if (resource.Text("protocol") is Nfs)
        {
            if (resource.List("clients").IsEmpty) yield return new(At("clients"), "is missing; list the allowed addresses or networks, or * for all.");
            foreach (var client in resource.List("clients").Where(client => client != "*" && !IPAddress.TryParse(client, out _) && !IPNetwork.TryParse(client, out _)))
                yield return new(At("clients"), $"'{client}' is not an address, a network such as 10.0.0.0/24, or *.");
            if (!resource.List("users").IsEmpty) yield return new(At("users"), "applies only to smb.");
            if (resource.Text(ServerAccess.Key) is not null) yield return new(At("no-auth"), "applies only to smb.");
            if (NetworkNameType.AddressesOf(role, resource).Count > 1) yield return new(At("depends-on"), "names more than one ip-address; an nfs server listens on one.");
        }
        else
        {
            if (!resource.List("clients").IsEmpty) yield return new(At("clients"), "applies only to nfs; use the node's firewall for smb.");
            foreach (var user in resource.List("users").Where(user => user.Length == 0 || !user.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-' or '.')))
                yield return new(At("users"), $"'{user}' is not a valid account name.");
        }
    }

    public Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(RoleSpec role, ResourceSpec resource, NodeCheckContext context, CancellationToken cancellationToken)
    {
        var path = ResourceProperties.PathOf(role, resource, "protocol");
        List<SpecProblem> problems = [];
        var (program, package) = resource.Text("protocol") is Nfs ? ("ganesha.nfsd", "nfs-ganesha and nfs-ganesha-vfs") : ("smbd", "samba");
        if (CommandCheck.FindProgram(program) is null) problems.Add(new(path, $"node {context.Node} has no {program}; install {package} there, and disable their services: the cluster runs its own server."));
        foreach (var user in resource.List("users").Where(user => Account.Find(user) is null))
            problems.Add(new(ResourceProperties.PathOf(role, resource, "users"), $"node {context.Node} has no account '{user}'; create it there, with the same UID on every node."));
        return Task.FromResult<IReadOnlyList<SpecProblem>>(problems);
    }

    public IResource Create(ResourceContext context) => new FileShareResource(context, ResourceDigest.Of(this, context.Resource));

    /// <summary>
    /// A share that nobody said how to probe is online when its server accepts connections. And a disk with a share is mounted with <c>dirsync</c>: what a client was told is
    /// made, renamed or deleted is so on the next owner too. The servers see to that for what is written in files, and leave the rest to the mount.
    /// </summary>
    public static ResourceSpec Complete(RoleSpec role, ResourceSpec resource) =>
        resource.Type == DiskResourceType.TypeName && IsShared(role, resource) ? WithOption(resource, "dirsync")
            : resource.Type != TypeName || !resource.Probes.IsEmpty || NetworkNameType.AddressesOf(role, resource) is not [var address, ..] ? resource
            : resource with { Probes = [new ProbeSpec { Kind = ProbeKind.Tcp, Target = new IPEndPoint(address, PortOf(resource)).ToString() }] };

    private static bool IsShared(RoleSpec role, ResourceSpec disk) => role.Resources.Any(
        share => share.Type == TypeName && share.Text("path") is { } path && RoleDisks.Find(role, share, path) is { } top && top == disk.Text("target"));

    private static ResourceSpec WithOption(ResourceSpec disk, string option) =>
        disk.Text("options") is not { Length: > 0 } given ? disk with { Properties = disk.Properties.SetItem("options", PropertyValue.Of(option)) }
            : given.Split(',').Contains(option) ? disk
            : disk with { Properties = disk.Properties.SetItem("options", PropertyValue.Of($"{given},{option}")) };

    public static int PortOf(ResourceSpec resource) =>
        resource.Port() ?? (resource.Text("protocol") is Nfs ? 2049 : 445);

    public static string ShareOf(ResourceSpec resource) => resource.Text("share") ?? resource.Name.Value;

    public static string StateOf(RoleSpec role, ResourceSpec resource) =>
        resource.Text("state") ?? $"{RoleDisks.Find(role, resource, resource.RequiredText("path"))!.TrimEnd('/')}/.holdfast-share/{resource.Name}";

    private static bool IsPlain(char letter) => char.IsLetterOrDigit(letter) || letter is '/' or '.' or '_' or '-' or ' ';
}
