using System.Net;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Names;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Fleet;
using Holdfast.Linux.Accounts;

namespace Holdfast.Agent.Resources.Vaults;

/// <summary><c>fleet-server</c>: <c>holdfast fleet serve</c> as a process of the role (ADR 125).</summary>
internal sealed class FleetServerType : IResourceType
{
    /// <summary>The name of its sealed secret. No user can refer to it, because their names have no dot.</summary>
    public const string SecretName = "fleet.master";

    private static readonly string[] Options = ["url", "quota", "poll-interval", "minimum-retention", "max-blob-size"];

    // Half of the node's memory, so that no vault can exhaust it.
    private const string HeapLimit = "DOTNET_GCHeapHardLimitPercent=0x32";

    public string Name => FleetServerLink.ResourceType;

    public int SinceFormat => FleetServerLink.SinceFormat;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        new(
            "path",
            PropertyShape.Text,
            Required: true,
            "An existing directory for the machines and their vaults, on a disk in depends-on unless address is set."
        ),
        Key(
            "address",
            "An IP address of the node to listen on, for a role with one possible owner. "
                + "The default is the addresses in depends-on."
        ),
        Key("port", "The TCP port. The default is 7410."),
        Key(
            "url",
            "Where machines reach the server, such as https://backup.example.com:7410. "
                + "They keep their URL until 'fleet set-url' changes it. The default is the first address."
        ),
        Key("quota", "The size limit of a machine's vault, unless the machine has its own. The default is 1T."),
        Key("poll-interval", "How often an idle machine asks for a job, from 1s to 1h. The default is 1m."),
        Key("minimum-retention", "How long every snapshot is kept after its arrival, from 1h. The default is 7d."),
        Key(
            "max-blob-size",
            "The largest blob that the server reads from a machine's vault, from 16M to 1G. A directory's listing is "
                + "one blob. The default is 64M: roughly 100,000 files, or 500 GB, directly in one directory."
        ),
        Key("user", "An account that only the fleet server uses, and that can write to path. The default is root."),
    ];

    /// <summary>Without a probe, the server is online when it accepts connections.</summary>
    public static ResourceSpec Complete(RoleSpec role, ResourceSpec resource) =>
        IsFleetServer(resource) && resource.Probes.IsEmpty && PlacesOf(role, resource) is [var place, ..]
            ? resource with
            {
                Probes = [new ProbeSpec { Kind = ProbeKind.Tcp, Target = place.ToString() }],
            }
            : resource;

    public static bool IsFleetServer(ResourceSpec resource) => resource.Type == FleetServerLink.ResourceType;

    public static IEnumerable<SpecProblem> ValidateOnlyOne(RoleSpec role, IEnumerable<RoleSpec> all) =>
        from resource in role.Resources.Where(IsFleetServer)
        from other in all
        where other.Resources.Any(one => IsFleetServer(one) && (other.Name, one.Name) != (role.Name, resource.Name))
        select new SpecProblem(
            ResourceProperties.PathOf(role, resource, "type"),
            $"a cluster can have only one fleet server, and role {other.Name} has another."
        );

    /// <summary>Warns of a new URL, which enrolled machines do not learn from the server.</summary>
    public static IEnumerable<string> Warnings(RoleSpec? before, RoleSpec after) =>
        from resource in after.Resources.Where(IsFleetServer)
        from former in before?.Resources.Where(IsFleetServer) ?? []
        let urls = (Old: UrlOf(before!, former), New: UrlOf(after, resource))
        where urls is (not null, not null) && urls.Old != urls.New
        select $"{ResourceProperties.PathOf(after, resource, "url")}: enrolled machines keep using {urls.Old}, "
            + "which works only while it leads to this server. "
            + $"To move a machine, run on it: holdfast fleet set-url {urls.New}";

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        List<SpecProblem> problems =
        [
            .. ResourceProperties.CheckPort(role, resource),
            .. ResourceProperties.CheckAbsolutePath(role, resource, "path"),
        ];
        void Add(string key, string message) =>
            problems.Add(new(ResourceProperties.PathOf(role, resource, key), message));

        foreach (var key in Options)
        {
            if (resource.Text(key) is { } text && FleetServerLink.ProblemOf(key, text) is { } problem)
                Add(key, problem);
        }

        var address = resource.Text("address");
        if (role.Mode != RoleMode.Single)
            problems.Add(new($"roles.{role.Name}.mode", "must be single; a cluster has only one fleet server."));
        if (address is not null && ListenAddress.Parse(address) is null)
            Add("address", $"'{address}' is not an IP address without a port.");
        if (address is not null && role.PossibleOwners.Length != 1)
            Add("address", "belongs to one node; name it in possible-owners, or depend on an ip-address instead.");
        if (address is "0.0.0.0" or "::" && resource.Text("url") is null)
            Add("url", "is required for a server on all addresses.");
        if (resource.Text("path") is not { } path)
            Add("path", "is empty; give the directory for the machines and their vaults.");
        else if (address is null && path.StartsWith('/') && RoleDisks.Find(role, resource, path) is null)
            Add("path", $"{path} is not on a disk in depends-on, so it would be missing after a failover.");
        if (address is null && NetworkNameType.AddressesOf(role, resource).Count == 0)
            Add("depends-on", "names no ip-address of this role; a fleet server needs an address to listen on.");
        if (resource.Text("user") == "nobody")
            Add(
                "user",
                "must not be nobody, because other resources run as it and could read every machine's backups."
            );
        return problems;
    }

    public Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(
        RoleSpec role,
        ResourceSpec resource,
        NodeCheckContext context,
        CancellationToken cancellationToken
    )
    {
        List<SpecProblem> problems = [.. CommandCheck.Run(role, WithUser(resource), context.Node)];
        void Add(string key, string message) =>
            problems.Add(new(ResourceProperties.PathOf(role, resource, key), message));

        if (ListenAddress.Parse(resource.Text("address")) is { } own && !ListenAddress.IsAvailable(role, resource, own))
            Add("address", $"node {context.Node} does not have the address {own}.");
        if (
            resource.Text("path") is { } path
            && RoleDisks.Find(role, resource, path) is null
            && !Directory.Exists(path)
        )
            Add("path", $"there is no directory {path} on node {context.Node}; create it.");
        return Task.FromResult<IReadOnlyList<SpecProblem>>(problems);
    }

    public IResource Create(ResourceContext context)
    {
        var (resource, socket) = (WithUser(context.Resource), FleetServerLink.SocketIn(context.RunDirectory));
        return new ProcessResource(
            context with
            {
                Resource = resource,
            },
            ResourceDigest.Of(this, context.Resource),
            () => [Environment.ProcessPath!, .. ArgumentsOf(context.Role, resource), "--socket", socket],
            PrepareAsync
        );

        async Task<string[]> PrepareAsync(CancellationToken cancellationToken)
        {
            var secret = await context.Secrets!(SecretName, cancellationToken);
            const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
            var directory = Directory.CreateDirectory(Path.GetDirectoryName(socket)!, Private).FullName;
            if (Environment.IsPrivilegedProcess)
                Account.Find(resource.RequiredText("user"))?.Give(directory);
            return [$"{FleetServerLink.SecretVariable}={secret}", HeapLimit];
        }
    }

    private static PropertyRule Key(string name, string help) => new(name, PropertyShape.Text, Required: false, help);

    private static ResourceSpec WithUser(ResourceSpec resource)
    {
        var user = resource.Text("user") ?? (Environment.IsPrivilegedProcess ? "root" : RunAs.DefaultUser);
        return resource with { Properties = resource.Properties.SetItem("user", PropertyValue.Of(user)) };
    }

    private static List<IPEndPoint> PlacesOf(RoleSpec role, ResourceSpec resource) =>
        [
            .. ListenAddress
                .Of(role, resource)
                .Select(address => new IPEndPoint(address, resource.Port() ?? FleetServerLink.DefaultPort)),
        ];

    private static string? UrlOf(RoleSpec role, ResourceSpec resource) =>
        resource.Text("url")?.TrimEnd('/') ?? (PlacesOf(role, resource) is [var first, ..] ? $"https://{first}" : null);

    private static string[] ArgumentsOf(RoleSpec role, ResourceSpec resource) =>
        [
            "fleet",
            "serve",
            "--data",
            resource.RequiredText("path"),
            .. PlacesOf(role, resource).SelectMany(place => new[] { "--listen", place.ToString() }),
            .. Options.SelectMany(key => resource.Text(key) is { } value ? [$"--{key}", value] : Array.Empty<string>()),
        ];
}
