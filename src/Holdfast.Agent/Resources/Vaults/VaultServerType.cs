using System.Net;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Names;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Vaults;

/// <summary>
/// <c>vault-server</c>: the vaults on the role's disk for restic and Holdfast, by <c>holdfast vault-server</c> as a process of the role, on the role's
/// addresses only: where the role goes, clients find their backups under one name.
/// </summary>
internal sealed class VaultServerType : IResourceType
{
    public const string TypeName = "vault-server";
    private const int DefaultPort = 8000;

    public string Name => TypeName;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        new("path", PropertyShape.Text, Required: true, "The directory that holds the vaults. It must be writable by 'user', and on a disk in depends-on unless address is set."),
        new("address", PropertyShape.Text, Required: false, "An IP address of the node to listen on, for a role with one possible owner. The default is the addresses in depends-on."),
        new("port", PropertyShape.Text, Required: false, "The TCP port. The default is 8000."),
        new("append-only", PropertyShape.Text, Required: false, "Whether clients can delete only locks, so that a compromised client cannot delete its backups: yes or no (the default)."),
        new("quota", PropertyShape.Text, Required: false, "The size limit for all vaults together, such as 500G or 2T. The default is no limit."),
        new("tls-cert", PropertyShape.Text, Required: false, "The server's certificate chain, a PEM file on the role's disk or on every node. The default is no TLS."),
        new("tls-key", PropertyShape.Text, Required: false, "The private key, a PEM file. The default is the tls-cert file."),
        new("users", PropertyShape.Text, Required: false,
            "The users file (see 'holdfast vault-server user'). It is required, unless no-auth is set or the address "
            + "is loopback, where root and 'user' can connect without it."),
        ServerAccess.Rule("Whether anyone who can connect may read and change all vaults"),
        .. RunAs.Rules,
    ];

    public IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource) =>
        ServerAccess.NewerKeysOf(resource).Concat(resource.Text("address") is null ? [] : [("address", 2)]);

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        string At(string property) => ResourceProperties.PathOf(role, resource, property);
        foreach (var problem in RunAs.Validate(role, resource)) yield return problem;
        foreach (var problem in ServerAccess.Validate(role, resource)) yield return problem;
        foreach (var problem in ResourceProperties.CheckChoice(role, resource, "append-only", "yes", "no")) yield return problem;
        foreach (var problem in ResourceProperties.CheckPort(role, resource)) yield return problem;
        foreach (var property in (string[])["path", "tls-cert", "tls-key", "users"])
        {
            foreach (var problem in ResourceProperties.CheckAbsolutePath(role, resource, property)) yield return problem;
        }

        var own = resource.Text("address");
        if (own is not null && ListenAddress.Parse(own) is null) yield return new(At("address"), $"'{own}' is not an IP address without a port.");
        if (own is not null && role.PossibleOwners.Length != 1) yield return new(At("address"), "belongs to one node; name it in possible-owners, or depend on an ip-address instead.");
        if (resource.Text("path") is not { } path) yield return new(At("path"), "is empty; give the directory for the vaults.");
        else if (own is null && path.StartsWith('/') && RoleDisks.Find(role, resource, path) is null) yield return new(At("path"), $"{path} is not on a disk in depends-on, so it would be missing after a failover.");
        if (resource.Text("quota") is { } quota && !(ByteSize.TryParse(quota, out var bytes) && bytes > 0)) yield return new(At("quota"), $"'{quota}' is not a size such as 500G.");
        if (resource.Text("tls-key") is not null && resource.Text("tls-cert") is null) yield return new(At("tls-key"), "requires tls-cert.");
        if (own is null && NetworkNameType.AddressesOf(role, resource).Count == 0) yield return new(At("depends-on"), "names no ip-address of this role; a vault server needs an address to listen on.");
    }

    public Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(RoleSpec role, ResourceSpec resource, NodeCheckContext context, CancellationToken cancellationToken)
    {
        List<SpecProblem> problems = [.. CommandCheck.Run(role, resource, context.Node)];
        if (ListenAddress.Parse(resource.Text("address")) is { } address && !ListenAddress.IsAvailable(role, resource, address))
            problems.Add(new(ResourceProperties.PathOf(role, resource, "address"), $"node {context.Node} does not have the address {address}."));
        foreach (var property in (string[])["tls-cert", "tls-key", "users"])
        {
            if (resource.Text(property) is { } file && RoleDisks.Find(role, resource, file) is null && !File.Exists(file))
                problems.Add(new(ResourceProperties.PathOf(role, resource, property), $"there is no file {file} on node {context.Node}; put it there, or on the role's disk."));
        }

        return Task.FromResult<IReadOnlyList<SpecProblem>>(problems);
    }

    public IResource Create(ResourceContext context) =>
        new ProcessResource(context, ResourceDigest.Of(this, context.Resource), () => [Environment.ProcessPath!, .. ArgumentsOf(context.Role, context.Resource)]);

    /// <summary>A vault server that nobody said how to probe is online when it accepts connections.</summary>
    public static ResourceSpec Complete(RoleSpec role, ResourceSpec resource) =>
        resource.Type != TypeName || !resource.Probes.IsEmpty || PlacesOf(role, resource) is not [var place, ..] ? resource
            : resource with { Probes = [new ProbeSpec { Kind = ProbeKind.Tcp, Target = place.ToString() }] };

    /// <summary>Where it listens.</summary>
    public static IReadOnlyList<IPEndPoint> PlacesOf(RoleSpec role, ResourceSpec resource) =>
        [.. ListenAddress.Of(role, resource).Select(address => new IPEndPoint(address, resource.Port() ?? DefaultPort))];

    /// <summary>The arguments of <c>holdfast</c>.</summary>
    public static string[] ArgumentsOf(RoleSpec role, ResourceSpec resource)
    {
        string[] Option(string name, string? value) => value is null ? [] : [name, value];
        return
        [
            "vault-server", "--data", resource.RequiredText("path"),
            .. PlacesOf(role, resource).SelectMany(place => Option("--listen", place.ToString())),
            .. resource.Text("append-only") is "yes" ? (string[])["--append-only"] : [],
            .. Option("--quota", resource.Text("quota")),
            .. Option("--tls-cert", resource.Text("tls-cert")),
            .. Option("--tls-key", resource.Text("tls-key")),
            .. Option("--users", resource.Text("users")),
            .. ServerAccess.IsOpen(resource) ? (string[])["--no-auth"] : [],
        ];
    }
}
