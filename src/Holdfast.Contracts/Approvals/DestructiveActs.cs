namespace Holdfast.Contracts.Approvals;

/// <summary>The actions that can require a second administrator. Every state-changing contract lists those that it can perform.</summary>
public static class DestructiveActs
{
    /// <summary>Evicts a node.</summary>
    public static readonly DestructiveAct NodeEvict = new("node.evict", "Evict a node") { Removes = true };

    /// <summary>Evicts a node that is not trusted any more.</summary>
    public static readonly DestructiveAct NodeRevoke = new("node.revoke", "Evict a node and rotate the cluster key")
    {
        Removes = true,
    };

    /// <summary>Says that a node is off.</summary>
    public static readonly DestructiveAct NodeConfirmDown = new(
        "node.confirm-down",
        "Confirm manual fencing of a node"
    );

    /// <summary>Deletes a role.</summary>
    public static readonly DestructiveAct RoleDelete = new("role.delete", "Delete a role or a job") { Removes = true };

    /// <summary>Changes what is declared.</summary>
    public static readonly DestructiveAct DeclarationChange = new(
        "declaration.change",
        "Apply a configuration that changes or deletes existing objects"
    );

    /// <summary>Deletes a policy.</summary>
    public static readonly DestructiveAct PolicyDelete = new("policy.delete", "Delete a policy and its jobs")
    {
        Removes = true,
    };

    /// <summary>Lets a policy keep less.</summary>
    public static readonly DestructiveAct RetentionLower = new(
        "retention.lower",
        "Set or reduce the retention of a policy"
    );

    /// <summary>Forgets a vault.</summary>
    public static readonly DestructiveAct VaultDelete = new("vault.delete", "Unregister a vault") { Removes = true };

    /// <summary>Restores files.</summary>
    public static readonly DestructiveAct SnapshotRestore = new(
        "snapshot.restore",
        "Restore from a snapshot, which can overwrite files"
    )
    {
        Repeatable = false,
    };

    /// <summary>Deletes the overlays of a recovery.</summary>
    public static readonly DestructiveAct RecoveryDiscard = new(
        "recovery.discard",
        "Discard a recovery and its changes"
    )
    {
        Removes = true,
    };

    /// <summary>Creates or changes a sync.</summary>
    public static readonly DestructiveAct SyncDeclare = new(
        "sync.declare",
        "Create or change a sync, which can overwrite and delete files"
    );

    /// <summary>Deletes a sync.</summary>
    public static readonly DestructiveAct SyncDelete = new("sync.delete", "Delete a sync") { Removes = true };

    /// <summary>Releases the brake of a sync.</summary>
    public static readonly DestructiveAct SyncConfirm = new("sync.confirm", "Confirm a mass deletion in a sync");

    /// <summary>Restores kept versions.</summary>
    public static readonly DestructiveAct SyncUndo = new(
        "sync.undo",
        "Restore earlier versions of synced files, which replaces the current ones"
    )
    {
        Repeatable = false,
    };

    /// <summary>Replaces a standby's data directory.</summary>
    public static readonly DestructiveAct DatabaseReinit = new(
        "database.reinit",
        "Discard the data of a database standby and clone it again"
    )
    {
        Repeatable = false,
    };

    /// <summary>Promotes a member that may lack acknowledged commits.</summary>
    public static readonly DestructiveAct DatabasePromote = new(
        "database.promote",
        "Force the promotion of a database member, which can lose commits"
    )
    {
        Repeatable = false,
    };

    /// <summary>Replaces or repairs a copy, or promotes the other one by force.</summary>
    public static readonly DestructiveAct DiskDiscard = new("disk.discard", "Discard one copy of a replicated disk")
    {
        Repeatable = false,
    };

    /// <summary>Ends the replication of a disk.</summary>
    public static readonly DestructiveAct DiskDelete = new("disk.delete", "Delete a replicated disk")
    {
        Removes = true,
    };

    /// <summary>Forgets a snapshot.</summary>
    public static readonly DestructiveAct SnapshotForget = new("snapshot.forget", "Forget a snapshot")
    {
        Removes = true,
    };

    /// <summary>Ends a legal hold.</summary>
    public static readonly DestructiveAct HoldRelease = new("hold.release", "Release a legal hold");

    /// <summary>Removes what no snapshot needs.</summary>
    public static readonly DestructiveAct VaultPrune = new("vault.prune", "Prune a vault");

    /// <summary>Repairs a vault.</summary>
    public static readonly DestructiveAct VaultRepair = new(
        "vault.repair",
        "Repair a vault, discarding unreadable data"
    );

    /// <summary>Takes locks away from who may be at work.</summary>
    public static readonly DestructiveAct VaultUnlock = new(
        "vault.unlock",
        "Remove all locks from a vault, including active ones"
    );

    /// <summary>Removes a password of a vault.</summary>
    public static readonly DestructiveAct KeyRemove = new("key.remove", "Remove a vault key");

    /// <summary>Restores the cluster's configuration, with who was granted everything in it.</summary>
    public static readonly DestructiveAct ClusterRestore = new("cluster.restore", "Restore the cluster configuration")
    {
        GuardsItself = true,
    };

    /// <summary>Removes a person.</summary>
    public static readonly DestructiveAct PersonDelete = new("person.delete", "Delete a user") { Removes = true };

    /// <summary>Keeps history for a shorter time.</summary>
    public static readonly DestructiveAct HistoryShorten = new("history.shorten", "Reduce history retention");

    /// <summary>Makes an administrator.</summary>
    public static readonly DestructiveAct PersonAdmin = new("person.admin", "Make a user an administrator")
    {
        GuardsItself = true,
    };

    /// <summary>Makes an administrator on the nodes.</summary>
    public static readonly DestructiveAct AccessAdmin = new(
        "access.admin",
        "Grant admin access to a local account or certificate"
    )
    {
        GuardsItself = true,
    };

    /// <summary>Needs a second person for less.</summary>
    public static readonly DestructiveAct SecondPersonLoosen = new(
        "second-person.loosen",
        "Relax the approval requirements"
    )
    {
        GuardsItself = true,
    };

    /// <summary>Changes who can open new manifests and machine backups.</summary>
    public static readonly DestructiveAct RecoveryKeyChange = new(
        "recovery-key.change",
        "Set, replace or remove the recovery key"
    );

    /// <summary>Gets every act that a contract names, by name. Lazy, because the contracts read the fields above.</summary>
    public static IReadOnlyList<DestructiveAct> All =>
        field ??= [
            .. ContractCatalog
                .All.SelectMany(contract => contract.Acts)
                .Distinct()
                .OrderBy(act => act.Name, StringComparer.Ordinal),
        ];

    /// <summary>An act by its name; null when there is none.</summary>
    public static DestructiveAct? Find(string name) => All.FirstOrDefault(act => act.Name == name);
}
