using Holdfast.Agent.Doctor;
using Holdfast.Agent.Features;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Contracts.Deployment;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Deployment;

/// <summary>Deploys for the REST API, and serves the cluster's side of <c>holdfast node deploy</c>.</summary>
internal sealed class DeploymentFeature(
    NodeContext node,
    OperationsFeature operations,
    MembershipFeature membership,
    DoctorFeature doctor
) : IAgentFeature
{
    private DeploymentOptions Options => new(node.Options.RunDirectory, node.Time);

    private LocalDeploymentCluster Cluster =>
        new(node.Local, operations.Cluster, membership.Admission, doctor.NodeTest);

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(DeploymentApi.GetCluster, http => Cluster.DescribeAsync(http.RequestAborted));
        routes.Map(DeploymentApi.CancelJoin, CancelJoinAsync);
        routes.Map(DeploymentApi.ScanHostKey, ScanAsync);
        routes.Map(DeploymentApi.Check, CheckAsync);
        routes.MapRaw(DeploymentApi.Deploy, DeployAsync);
    }

    private async Task<string> CancelJoinAsync(HttpContext http)
    {
        await Cluster.CancelJoinAsync(NodeApi.Part(http, "id"), http.RequestAborted);
        return "The join token is deleted, and no node that used it is a member.";
    }

    private Task<HostKey> ScanAsync(HttpContext http, HostKeyRequest request)
    {
        membership.Admission.RequireKeys(); // Before the user is asked to verify a host that cannot join.
        var ssh = new SshCommand(new SshTarget(NodeApi.Part(http, "host"), null, request.Port), Options);
        return new HostKeyVerifier(ssh, Options).ScanAsync(http.RequestAborted);
    }

    private async Task<DeployPlan> CheckAsync(HttpContext http, DeployRequest request)
    {
        using var deployment = Create(http, request);
        return await deployment.CheckAsync(http.RequestAborted);
    }

    private async Task DeployAsync(HttpContext http)
    {
        try
        {
            await NodeApi.ProgressAsync(http, async report => await DeployAsync(http, report));
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // Nobody reads the last line, but the audit log still gets the outcome.
        }
    }

    private async Task<string> DeployAsync(HttpContext http, Func<string, Task> report)
    {
        using var deployment = Create(http, await NodeRoutes.ReadAsync<DeployRequest>(http));
        try
        {
            deployment.RequireReady(await deployment.CheckAsync(http.RequestAborted));
            await report("checked the host");
        }
        catch (OperationCanceledException)
        {
            throw new HoldfastException(ErrorKind.Conflict, "deploy.interrupted", "The checks were interrupted.");
        }

        try
        {
            return await deployment.DeployAsync(report, http.RequestAborted);
        }
        catch (HoldfastException error)
        {
            // The client may be gone, and what the rollback left must not be lost with it.
            node.Journal.Add("node.deploy-failed", error.Message);
            throw;
        }
    }

    private NodeDeployment Create(HttpContext http, DeployRequest request)
    {
        // Without a credential, ssh would log in with the keys of this node's root account.
        if (request.User is null || request.HostKey is null || (request.Password ?? request.PrivateKey) is null or "")
            throw RequestValidator.Invalid("The fields user and hostKey are required, and password or privateKey.");
        return new(Cluster, new SshTarget(NodeApi.Part(http, "host"), request.User, request.Port), request, Options);
    }
}
