using Holdfast.Agent.Declarations;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Patterns;

namespace Holdfast.DisasterRecovery.Appliances;

/// <summary>A machine that <c>appliance init</c> has set up. Its role <c>vault</c> is the only record (ADR 90).</summary>
/// <param name="Directory">The directory that holds its vaults, secrets and recovered volumes.</param>
internal sealed record Appliance(string Node, string Address, int Port, string Directory)
{
    public const string ClusterName = "appliance";
    public const string VaultRole = "vault";

    /// <summary>The name under which a protected cluster registers its vault on the appliance.</summary>
    public const string VaultName = "appliance";
    public const int DefaultPort = 8000;
    public const string DefaultDirectory = "/srv/holdfast-appliance";

    public string Vaults => Path.Join(Directory, "vaults");

    public string Volumes => Path.Join(Directory, "volumes");

    public string Guests => Path.Join(Directory, "nodes");

    public string Drills => Path.Join(Directory, "drills");

    public string Secrets => Path.Join(Directory, "secrets");

    public string CertificateFile => Path.Join(Secrets, "server.crt");

    public string KeyFile => Path.Join(Secrets, "server.key");

    public string UsersFile => Path.Join(Secrets, "users");

    public static string RetentionJobOf(string cluster) => $"{cluster}-retention";

    /// <summary>Returns null unless the agent's machine is an appliance.</summary>
    public static async Task<Appliance?> FindAsync(IClusterClient agent, CancellationToken cancellationToken)
    {
        if (await agent.CallAsync(AgentApi.Get, cancellationToken) is not { Cluster: ClusterName, Node: { } node })
            return null;
        if ((await agent.CallAsync(RoleApi.List, cancellationToken)).All(role => role.Name != VaultRole))
            return null;
        var role = await agent.CallAsync(RoleApi.Get.At(VaultRole), cancellationToken);
        var server = DeclarationReader
            .Read(role.Declaration, VaultRole, null)
            .Roles.SelectMany(one => one.Resources)
            .FirstOrDefault(resource => resource.Type == "vault-server");
        return server?.Text("address") is { } address && server.Text("path") is { } vaults
            ? new(node, address, server.Port() ?? DefaultPort, Path.GetDirectoryName(vaults.TrimEnd('/'))!)
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "appliance.role-changed",
                $"The role {VaultRole} has no vault-server resource with an address.",
                $"Delete the role with 'holdfast role delete {VaultRole}', and run 'holdfast appliance init' again."
            );
    }

    /// <exception cref="HoldfastException"><c>appliance.not-set-up</c>.</exception>
    public static async Task<Appliance> RequireAsync(IClusterClient? agent, CancellationToken cancellationToken) =>
        (agent is null ? null : await FindAsync(agent, cancellationToken)) ?? throw NotSetUp();

    public static HoldfastException NotSetUp() =>
        new(
            ErrorKind.NotFound,
            "appliance.not-set-up",
            "This machine is not an appliance, or its agent is not running.",
            "Run the command on the appliance, or set one up outside the cluster with 'holdfast appliance init'."
        );

    /// <summary>Refuses a failback's target among the appliance's own files, which it uses or deletes.</summary>
    /// <exception cref="HoldfastException"><c>recover.option</c>.</exception>
    public void RequireOutside(string target)
    {
        var path = Path.IsPathRooted(target) ? MountTable.RealPath(target) : target;
        foreach (var own in (string[])[Guests, Volumes, Drills, Vaults, Secrets])
        {
            if (PathParts.IsIn(path, MountTable.RealPath(own)))
                throw ScenarioErrors.InvalidOption("to", $"{target} is in {own}, which the appliance manages.");
        }
    }

    public string VaultOf(string cluster) => Path.Join(Vaults, cluster);

    public string UrlOf(string cluster) => $"rest:https://{DoorAddress.At(Address, Port)}/{cluster}/";

    public string PasswordFileOf(string cluster) => Path.Join(Secrets, $"{cluster}.password");

    public string LoginFileOf(string cluster) => Path.Join(Secrets, $"{cluster}.login");

    /// <summary>The declaration of a role that runs only here.</summary>
    public string Declare(string role, string resource, YamlMap properties) =>
        DeclareOn(Node, role, resource, properties);

    public static string DeclareOn(string node, string role, string resource, YamlMap properties)
    {
        var resources = new YamlMap().Add(resource, properties);
        var declared = new YamlMap().Add("possible-owners", [node]).Add("resources", resources);
        return new YamlMap().Add("roles", new YamlMap().Add(role, declared)).ToString();
    }

    // As root, because recoveries and prune jobs write into the same directories as root.
    public string DeclareVaultServer() =>
        Declare(
            VaultRole,
            "server",
            new YamlMap()
                .Add("type", "vault-server")
                .Add("address", Address)
                .Add("port", $"{Port}")
                .Add("path", Vaults)
                .Add("append-only", "yes")
                .Add("tls-cert", CertificateFile)
                .Add("tls-key", KeyFile)
                .Add("users", UsersFile)
                .Add("user", "root")
        );

    // Only 'within': a client that adds snapshots could push the real ones out of any rule that counts.
    public string DeclareRetention(string cluster, string within) =>
        new YamlMap()
            .Add("kind", "Job")
            .Add("name", RetentionJobOf(cluster))
            .Add("run", "prune")
            .Add("schedule", "0 3 * * 0")
            .Add("user", "root")
            .Add("vault", VaultOf(cluster))
            .Add("password-file", PasswordFileOf(cluster))
            .Add("keep", new YamlMap().Add("within", within))
            .Add("delay", "14d")
            .ToString();
}
