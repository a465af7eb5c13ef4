using System.Security.Cryptography;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Hosting;
using Holdfast.Management.Jobs;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Recoveries;

/// <summary>
/// Starts recoveries as roles and exports as one-time jobs. The node reads the snapshot first, so that a mistake is
/// an error of the request and not a role that keeps failing.
/// </summary>
internal sealed class RecoveryService(
    AgentLink agent,
    VaultDesk vaults,
    JobDesk jobs,
    ClusterFollower follower,
    FormatGuard format,
    RecoveryDirectories directories
)
{
    private const int IscsiPort = 3260;

    public async Task<RecoveryStarted> StartAsync(
        StartRecoveryRequest request,
        Person by,
        CancellationToken cancellationToken
    )
    {
        RecoveryDeclaration.Validate(request);
        await format.RequireAsync("A recovery in a role", cancellationToken);
        var (vault, node) = (vaults.Require(request.Vault), RequireNode(request.Node));
        var resource = RecoveryDeclaration.ResourceNameOf(request.Kind);
        var role = request.Name ?? $"{resource}-{RandomNumberGenerator.GetHexString(6, lowercase: true)}";
        EntityName.Require(role, "role");
        request = request with { Node = node.Name };
        await CheckSourceAsync(vault, request, cancellationToken);
        var others = (await agent.CallAsync(RecoveryApi.List, cancellationToken)).Recoveries;
        if (request.Kind == RecoveryKind.Iscsi)
            request = request with { Iscsi = Complete(request.Iscsi ?? new(), node, others) };

        var yaml = RecoveryDeclaration.Write(role, request, vault.ToJobVault(), directories);
        var plan = await PlanAsync(yaml, by, cancellationToken);
        if (plan.Changes is not [{ Action: "create" }])
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.name-taken",
                $"name: a role or job named {role} already exists.",
                "Choose another name, or omit it."
            );
        }

        directories.RequireUnused(request, role, others);
        await agent.CallAsync(ClusterApi.Apply, yaml, cancellationToken, by.Caller);
        var message = $"Role {role} is starting on {node.Name}.";
        if (request.Database is { } database)
        {
            message +=
                $" It restores the database {database.Name} to {request.Target} and starts no server."
                + " When it is running, its page and status.database.startCommand show how to start one.";
        }

        return new($"{role}.{resource}", role, message);
    }

    public async Task<ExportStarted> ExportAsync(ExportRequest request, Person by, CancellationToken cancellationToken)
    {
        RecoveryDeclaration.RequireId(request.Snapshot);
        RecoveryDeclaration.RequirePath("target", request.Target);
        await format.RequireAsync("An export job", cancellationToken);
        var (vault, node) = (vaults.Require(request.Vault), RequireNode(request.Node).Name);
        await RequireBootableAsync(vault, node, request.Snapshot, cancellationToken);
        var options = new ExportJob(vault.ToJobVault(), request.Snapshot, request.Format, request.Target, false)
        {
            ImageFormat = request.ImageFormat,
        };
        var (operation, job) = await jobs.BeginAsync("export", node, options, by, cancellationToken);
        return new(operation, job, $"Export job {job} started on {node}.");
    }

    private async Task<ApplyResponse> PlanAsync(string yaml, Person by, CancellationToken cancellationToken)
    {
        try
        {
            return await agent.CallAsync(ClusterApi.Apply.With("dryRun", true), yaml, cancellationToken, by.Caller);
        }
        catch (HoldfastException error) when (error.Code == "declaration.invalid")
        {
            throw RecoveryErrors.Translate(error);
        }
    }

    private NodeStatus RequireNode(string name) =>
        follower.Status?.Nodes.FirstOrDefault(node => node.Name == NodeName.Normalize(name))
        ?? throw RecoveryDeclaration.Invalid($"node: there is no node '{name}'.");

    private async Task CheckSourceAsync(VaultRecord vault, StartRecoveryRequest request, CancellationToken token)
    {
        if (request.Kind is RecoveryKind.Vm)
        {
            await RequireBootableAsync(vault, request.Node, request.Snapshot!, token);
            return;
        }

        if (request.Kind is RecoveryKind.Iscsi || request.Inside)
        {
            await RequireImageAsync(vault, request.Node, request.Snapshot!, token);
            return;
        }

        var source = request.Snapshot?.Split(':', 2);
        LookRequest look = source is null
            ? new(LookKind.RestorePreview, Target: request.Target, Database: request.Database)
            : new(LookKind.Files, Snapshot: source[0], Path: source is [_, var directory] ? directory : "/");
        await vaults.LookAsync(vault, request.Node, look, token);
    }

    private async Task RequireBootableAsync(VaultRecord vault, string node, string id, CancellationToken token)
    {
        if (!await vaults.IsBootableAsync(vault, node, id, token))
            throw RecoveryDeclaration.Invalid(
                $"snapshot: {id} holds files, but this needs the image of a volume or a machine backup."
            );
    }

    private async Task RequireImageAsync(VaultRecord vault, string node, string id, CancellationToken token)
    {
        if (!await vaults.IsImageAsync(vault, node, id, token))
            throw RecoveryDeclaration.Invalid($"snapshot: {id} holds files, but this needs the image of a volume.");
    }

    /// <summary>Adds the node's address, and the first port that no running target on it uses.</summary>
    private static IscsiTargetRequest Complete(
        IscsiTargetRequest options,
        NodeStatus node,
        IReadOnlyList<RecoveryInfo> recoveries
    )
    {
        var locations = recoveries
            .Where(one => one.Node == node.Name)
            .Select(one => one.Status?.Location ?? "")
            .ToList();
        var free = Enumerable
            .Range(IscsiPort, locations.Count + 1)
            .First(port => !locations.Any(location => location.Contains($":{port}/", StringComparison.Ordinal)));
        return options with { Address = options.Address ?? node.Address, Port = options.Port ?? free };
    }
}
