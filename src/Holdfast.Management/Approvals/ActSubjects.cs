using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Recoveries;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Syncs;
using Holdfast.Contracts.Users;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Policies;
using Holdfast.Management.Settings;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Approvals;

/// <summary>How what a request is about is now, as a text that changes when that does: what was approved is done to what was looked at, or not at all.</summary>
internal sealed class ActSubjects(
    AgentLink agent, PolicyDesk policies, PolicyJobService jobs, Histories.UnmanagedService unmanaged, VaultDesk vaults,
    PeopleDesk people, SettingsDesk settings)
{
    /// <summary>The stamp of what a request is about; null of what changes all the time, or has nothing to compare.</summary>
    /// <exception cref="HoldfastException">It is not there, or nobody answers.</exception>
    public async Task<string?> StampAsync(AskedRequest request, CancellationToken cancellationToken)
    {
        if (request.Is(NodesApi.Evict, NodesApi.Revoke))
            return Of(await NodeAsync(request.Name("node"), cancellationToken) is var node ? $"{node.Kind} {node.Voter} {node.Address}" : "");
        // That it is off is true of this time that it is away.
        if (request.Is(NodesApi.ConfirmDown))
            return Of(await NodeAsync(request.Name("node"), cancellationToken) is var node ? $"{node.Address} {node.Incarnation} {node.State}" : "");
        if (request.Is(JobApi.Run))
        {
            // Any run since then makes this a repetition, which nobody approved.
            var job = await agent.CallAsync(JobApi.Get.At(request.Name("job")), cancellationToken);
            return Of($"{job.Declaration} {(job.Runs is [var latest, ..] ? latest.Id : "")}");
        }

        if (request.Is(SnapshotApi.Forget, SnapshotApi.Release))
            return request.Parameter("vault") is { } named ? Of(Vault(named)) : null;
        if (request.Names.ContainsKey("role"))
            return Of((await RoleAsync(request.Name("role"), cancellationToken)).Declaration);
        if (request.Is(PolicyApi.Apply))
            return Of(JsonSerializer.Serialize(await policies.WouldApplyAsync(request.Text(), caller: null, cancellationToken), ApiJson.Default.ApplyResponse));
        if (request.Is(PolicyApi.Confirm))
            return Of((await jobs.PlanConfirmationAsync(request.Name("name"), cancellationToken)).Preview.Diff);
        if (request.BodyFor(RetentionApi.Adopt) is { } adopt)
        {
            var plan = await unmanaged.AdoptAsync(request.Name("name"), adopt, by: null, cancellationToken);
            var rules = PolicyText.Write(policies.Require(request.Name("name")));
            return Of($"{rules} {string.Join(' ', plan.Histories.Select(one => $"{one.Id} {one.Newest:O}"))}");
        }

        if (request.BodyFor(RetentionApi.Expire) is { } expire)
            return Of((await unmanaged.ExpireAsync(request.Name("name"), expire, by: null, cancellationToken)).Message);
        if (request.Is(VaultApi.Put))
            return Of(vaults.All.FirstOrDefault(vault => vault.Name == request.Name("name"))?.Location ?? "");
        if (request.Is(PolicyApi.Delete, PolicyApi.Rename))
            return Of(JsonSerializer.Serialize(policies.Require(request.Name("name")), PolicyJson.Default.Policy));
        if (request.Is(PolicyApi.Put))
            return Of(policies.All.FirstOrDefault(policy => policy.Name == request.Name("name")) is { } policy ? JsonSerializer.Serialize(policy, PolicyJson.Default.Policy) : "");
        if (request.Is(VaultApi.Delete, VaultApi.RemoveKey, VaultApi.Forget, VaultApi.Prune, VaultApi.Repair,
            VaultApi.Unlock)
            || request.Is(VaultApi.EmptyTrash))
            return Of(Vault(request.Name("name")));
        if (request.BodyFor(SnapshotApi.Restore) is { } restore)
            return Of(Vault(restore.Vault));
        if ((request.BodyFor(RecoveryApi.Start)?.Vault ?? request.BodyFor(RecoveryApi.Export)?.Vault ?? request.BodyFor(DisasterRecoveryApi.Start)?.Vault) is { } source)
            return Of(Vault(source));
        if (request.Is(RecoveryApi.Discard, RecoveryApi.Mirror))
        {
            var recovery = await agent.CallAsync(RecoveryApi.Get.At(request.Name("recovery")), cancellationToken);
            return Of($"{recovery.Id} {recovery.Node} {recovery.StateDirectory}");
        }

        // A confirmation also names the held changes in its body, and the agent compares that.
        if (request.Is(SyncApi.Delete, SyncApi.Confirm, SyncApi.Undo))
            return Of((await agent.CallAsync(SyncApi.Get.At(request.Name("sync")), cancellationToken)).Declaration);
        if (request.Is(FleetApi.PutMachine, FleetApi.Delete, FleetApi.Forget, FleetApi.Restore, FleetApi.AcceptChange))
        {
            // A machine that enrolled since then may be another computer. Falling silent changes nothing.
            var machine = (await agent.CallAsync(FleetApi.GetMachine.At(request.Name("name")), cancellationToken)).Machine;
            return Of($"{machine.Enrolled:O} {machine.State == FleetMachineState.Revoked} {JsonSerializer.Serialize(machine.Settings, FleetJson.Default.FleetMachineSettings)}");
        }

        if (request.Is(UserApi.Put, UserApi.Delete))
            return Of(people.Find(request.Name("name")) is { } person ? person.ToString() : throw new HoldfastException(ErrorKind.NotFound, "person.not-found", $"User {request.Name("name")} does not exist.", "List users with GET /api/v1/users."));
        return request.Is(SettingsApi.Put) ? settings.Numbered.Revision : null;
    }

    // One that is being deleted is as good as gone: the owner before this one got as far as that.
    private async Task<RoleDetail> RoleAsync(string name, CancellationToken cancellationToken) =>
        await agent.CallAsync(RoleApi.Get.At(name), cancellationToken) is { Deleting: false } role ? role
        : throw new HoldfastException(ErrorKind.NotFound, "role.not-found", $"Role {name} is already being deleted.", "It will be removed once it is offline.");

    private async Task<NodeStatus> NodeAsync(string name, CancellationToken cancellationToken) =>
        (await agent.CallAsync(NodesApi.List, cancellationToken)).FirstOrDefault(node => node.Name == NodeName.Normalize(name))
        ?? throw new HoldfastException(ErrorKind.NotFound, "node.not-found", $"Node {name} does not exist.", "List nodes with GET /api/v1/nodes.");

    private string Vault(string name) => (vaults.All.FirstOrDefault(vault => vault.Name == name || vault.Location == name)
        ?? throw new HoldfastException(ErrorKind.NotFound, "vault.not-found", $"Vault {name} is not registered.", "List vaults with 'holdfast vault list'.")).ToString();

    private static string Of(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..32];
}
