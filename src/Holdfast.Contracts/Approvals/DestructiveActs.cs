using System.Collections.Frozen;
using System.Collections.Immutable;

namespace Holdfast.Contracts.Approvals;

/// <summary>Which requests of the API can need a second person. Every request that changes something is in one of the two tables here; a test says so.</summary>
public static class DestructiveActs
{
    /// <summary>Evicts a node.</summary>
    public static readonly DestructiveAct NodeEvict = new("node.evict", "Evict a node") { Removes = true };

    /// <summary>Evicts a node that is not trusted any more.</summary>
    public static readonly DestructiveAct NodeRevoke = new("node.revoke", "Evict a node and rotate the cluster key") { Removes = true };

    /// <summary>Says that a node is off.</summary>
    public static readonly DestructiveAct NodeConfirmDown = new("node.confirm-down", "Confirm manual fencing of a node");

    /// <summary>Deletes a role.</summary>
    public static readonly DestructiveAct RoleDelete = new("role.delete", "Delete a role or a job") { Removes = true };

    /// <summary>Changes what is declared.</summary>
    public static readonly DestructiveAct DeclarationChange = new("declaration.change", "Apply a configuration that changes or deletes existing objects");

    /// <summary>Deletes a policy.</summary>
    public static readonly DestructiveAct PolicyDelete = new("policy.delete", "Delete a policy and its jobs") { Removes = true };

    /// <summary>Lets a policy keep less.</summary>
    public static readonly DestructiveAct RetentionLower = new("retention.lower", "Reduce the retention of a policy");

    /// <summary>Forgets a vault.</summary>
    public static readonly DestructiveAct VaultDelete = new("vault.delete", "Unregister a vault") { Removes = true };

    /// <summary>Restores files.</summary>
    public static readonly DestructiveAct SnapshotRestore = new("snapshot.restore", "Restore from a snapshot, which can overwrite files") { Repeatable = false };

    /// <summary>Forgets a snapshot.</summary>
    public static readonly DestructiveAct SnapshotForget = new("snapshot.forget", "Forget a snapshot") { Removes = true };

    /// <summary>Ends a legal hold.</summary>
    public static readonly DestructiveAct HoldRelease = new("hold.release", "Release a legal hold");

    /// <summary>Removes what no snapshot needs.</summary>
    public static readonly DestructiveAct VaultPrune = new("vault.prune", "Prune a vault");

    /// <summary>Repairs a vault.</summary>
    public static readonly DestructiveAct VaultRepair = new("vault.repair", "Repair a vault, discarding unreadable data");

    /// <summary>Takes locks away from who may be at work.</summary>
    public static readonly DestructiveAct VaultUnlock = new("vault.unlock", "Remove all locks from a vault, including active ones");

    /// <summary>Removes a password of a vault.</summary>
    public static readonly DestructiveAct KeyRemove = new("key.remove", "Remove a vault key");

    /// <summary>Restores the cluster's configuration, with who was granted everything in it.</summary>
    public static readonly DestructiveAct ClusterRestore = new("cluster.restore", "Restore the cluster configuration") { GuardsItself = true };

    /// <summary>Removes a person.</summary>
    public static readonly DestructiveAct PersonDelete = new("person.delete", "Delete a user") { Removes = true };

    /// <summary>Keeps history for a shorter time.</summary>
    public static readonly DestructiveAct HistoryShorten = new("history.shorten", "Reduce history retention");

    /// <summary>Makes an administrator.</summary>
    public static readonly DestructiveAct PersonAdmin = new("person.admin", "Make a user an administrator") { GuardsItself = true };

    /// <summary>Makes an administrator on the nodes.</summary>
    public static readonly DestructiveAct AccessAdmin = new("access.admin", "Grant admin access to a local account or certificate") { GuardsItself = true };

    /// <summary>Needs a second person for less.</summary>
    public static readonly DestructiveAct SecondPersonLoosen = new("second-person.loosen", "Relax the approval requirements") { GuardsItself = true };

    private static readonly FrozenDictionary<string, ImmutableArray<DestructiveAct>> ByRequest = new Dictionary<string, ImmutableArray<DestructiveAct>>
    {
        ["POST /nodes/{node}/evict"] = [NodeEvict],
        ["POST /nodes/{node}/revoke"] = [NodeRevoke],
        ["POST /nodes/{node}/confirm-down"] = [NodeConfirmDown],
        ["DELETE /roles/{role}"] = [RoleDelete],
        ["POST /apply"] = [DeclarationChange, RetentionLower],
        ["DELETE /policies/{name}"] = [PolicyDelete],
        ["PUT /policies/{name}"] = [RetentionLower],
        ["DELETE /vaults/{name}"] = [VaultDelete],
        ["POST /restores"] = [SnapshotRestore],
        ["DELETE /vaults/{name}/keys/{key}"] = [KeyRemove],
        ["POST /vaults/{name}/forget"] = [SnapshotForget],
        ["POST /vaults/{name}/prune"] = [VaultPrune],
        ["POST /vaults/{name}/repair"] = [VaultRepair],
        ["POST /vaults/{name}/unlock"] = [VaultUnlock],
        ["DELETE /snapshots/{id}"] = [SnapshotForget],
        ["DELETE /snapshots/{id}/hold"] = [HoldRelease],
        ["POST /restore"] = [ClusterRestore],
        ["PUT /people/{name}"] = [PersonAdmin],
        ["DELETE /people/{name}"] = [PersonDelete],
        ["POST /access"] = [AccessAdmin],
        ["PUT /settings"] = [SecondPersonLoosen, HistoryShorten],
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Gets every act, by name.</summary>
    public static ImmutableArray<DestructiveAct> All { get; } = [.. ByRequest.Values.SelectMany(acts => acts).Distinct().OrderBy(act => act.Name, StringComparer.Ordinal)];

    /// <summary>
    /// Gets the requests that change something and destroy nothing: what they do can be undone by asking for the opposite, adds to what is there, or changes nothing but says
    /// something about it.
    /// </summary>
    public static FrozenSet<string> Harmless { get; } = FrozenSet.Create(
        StringComparer.Ordinal,
        "POST /session", "DELETE /session", "POST /tokens", "DELETE /tokens/{id}", "POST /tokens/join", "DELETE /access/{subject}",
        "POST /cluster/stop", "POST /cluster/start", "POST /cluster/maintenance", "DELETE /cluster/maintenance", "POST /upgrade", "POST /profile/{profile}", "POST /authority/replace",
        "POST /nodes/{node}/pause", "POST /nodes/{node}/resume", "POST /nodes/{node}/drain", "POST /nodes/{node}/renew-certificate", "POST /nodes/{node}/test", "PUT /nodes/{node}/settings",
        "POST /roles/{role}/move", "POST /roles/{role}/start", "POST /roles/{role}/stop", "POST /roles/{role}/failback", "POST /roles/{role}/stay", "POST /roles/{role}/rehearse",
        "POST /roles/{role}/maintenance", "DELETE /roles/{role}/maintenance", "POST /roles/{role}/resources",
        "POST /roles/{role}/resources/{resource}/online", "POST /roles/{role}/resources/{resource}/offline", "POST /roles/{role}/resources/{resource}/restart", "POST /roles/{role}/resources/{resource}/use-network-name",
        "POST /jobs/{job}/run", "POST /jobs/{job}/pause", "POST /jobs/{job}/resume", "POST /jobs/{job}/cancel", "POST /schedulers/{node}/start", "POST /schedulers/{node}/stop", "DELETE /calendars/{calendar}",
        "POST /policies/{name}/preview", "PUT /vaults/{name}", "POST /vaults/{name}/test", "POST /vaults/{name}/catalogue", "POST /vaults/{name}/create", "POST /vaults/{name}/keys", "POST /vaults/{name}/check", "POST /vaults/{name}/copy", "POST /vaults/{name}/seed",
        "POST /database/test",
        "POST /snapshots/{id}/tags", "POST /snapshots/{id}/hold", "POST /snapshots/{id}/bring-back",
        "POST /alerts/{id}/acknowledge", "PUT /alert-rules/{name}", "DELETE /alert-rules/{name}", "PUT /channels/{name}", "DELETE /channels/{name}", "POST /channels/{name}/test", "POST /mutes", "DELETE /mutes/{id}",
        "POST /approvals/{id}/approve", "POST /approvals/{id}/refuse");

    /// <summary>The acts that a request can be; empty when it destroys nothing.</summary>
    /// <param name="method">The HTTP method.</param>
    /// <param name="route">The path below <c>/api/v1</c>, with parameters in braces.</param>
    public static ImmutableArray<DestructiveAct> Of(string method, string route) => ByRequest.GetValueOrDefault($"{method} {route}", []);

    /// <summary>An act by its name; null when there is none.</summary>
    public static DestructiveAct? Find(string name) => All.FirstOrDefault(act => act.Name == name);
}
