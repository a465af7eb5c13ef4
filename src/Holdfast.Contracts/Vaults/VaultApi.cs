using Holdfast.Contracts.Nodes;
using static Holdfast.Cluster.Access.AccessLevel;
using static Holdfast.Contracts.Approvals.DestructiveActs;

namespace Holdfast.Contracts.Vaults;

/// <summary>The operations on registered vaults.</summary>
public static class VaultApi
{
    private static readonly ApiGroup Group = new(ApiArea.Vaults, ApiServers.Rest);

    public static Contract<IReadOnlyList<VaultInfo>> List => new(Group, "/vaults", "Lists registered vaults.");

    public static Contract<VaultPut, Done> Put =>
        new(Group, "PUT /vaults/{name}", Admin, [], "Creates or registers a vault, or updates its settings.")
        {
            ReadOnlyFieldsOf = typeof(VaultInfo),
        };

    public static Contract<Done> Delete =>
        new(Group, "DELETE /vaults/{name}", Admin, [VaultDelete], "Unregisters a vault. Its data is kept.");

    public static Contract<VaultAccessInfo> GetAccess =>
        new(Group, "POST /vaults/{name}/access", Admin, [], "Returns a vault's password and credentials. Audited.");

    public static Contract<RecoverySheet> ShowSheet =>
        new(Group, "POST /vaults/{name}/sheet", Admin, [], "Returns a vault's recovery sheet. Audited.");

    public static Contract<SheetConfirmation, Done> ConfirmSheet =>
        new(Group, "POST /vaults/{name}/sheet/confirm", Admin, [], "Confirms that the recovery sheet was saved.");

    public static Contract<Done> Test =>
        new(Group, "POST /vaults/{name}/test", Admin, [], "Tests a vault by opening it and listing its snapshots.");

    public static Contract<Done> RefreshCatalog =>
        new(Group, "POST /vaults/{name}/catalogue", Admin, [], "Refreshes the snapshot catalog of a vault.");

    public static Contract<IReadOnlyList<FoundFile>> FindFiles =>
        new(Group, "/vaults/{name}/files", "Finds files in all snapshots of a vault.", Operator)
        {
            Query = [("pattern", "File name pattern with * and ?. A pattern with a slash matches the full path.")],
        };

    public static Contract<VaultFigures> GetStatistics =>
        new(Group, "/vaults/{name}/statistics", "Returns the restore size and stored size of a vault.", Operator);

    public static Contract<CreateAsked, Done> Create =>
        new(
            Group,
            "POST /vaults/{name}/create",
            Admin,
            [],
            "Initializes a registered vault. An existing vault is not modified."
        );

    public static Contract<IReadOnlyList<VaultKey>> ListKeys =>
        new(Group, "/vaults/{name}/keys", "Lists the keys of a vault.", Operator);

    public static Contract<KeyAsked, Done> AddKey =>
        new(
            Group,
            "POST /vaults/{name}/keys",
            Admin,
            [],
            "Adds a key to a vault and optionally switches the cluster to it."
        );

    public static Contract<Done> RemoveKey =>
        new(
            Group,
            "DELETE /vaults/{name}/keys/{key}",
            Admin,
            [KeyRemove],
            "Removes a key from a vault. The key in use cannot be removed."
        );

    public static Contract<UnlockAsked, Done> Unlock =>
        new(
            Group,
            "POST /vaults/{name}/unlock",
            Admin,
            [VaultUnlock],
            "Removes stale locks, or all locks, from a vault."
        );

    public static Contract<CheckAsked, VaultWorkAnswer> Check =>
        new(
            Group,
            "POST /vaults/{name}/check",
            Admin,
            [],
            "Checks the integrity of a vault and optionally reads its data."
        );

    public static Contract<PruneAsked, VaultWorkAnswer> Prune =>
        new(
            Group,
            "POST /vaults/{name}/prune",
            Admin,
            [VaultPrune],
            "Prunes unreferenced data from a vault. Supports a dry run."
        );

    public static Contract<ForgetAsked, VaultWorkAnswer> Forget =>
        new(
            Group,
            "POST /vaults/{name}/forget",
            Admin,
            [SnapshotForget],
            "Applies retention rules to a vault and prunes it. Supports a dry run."
        );

    public static Contract<CopyAsked, VaultWorkAnswer> Copy =>
        new(Group, "POST /vaults/{name}/copy", Admin, [], "Copies snapshots into a vault from another one.");

    public static Contract<SeedAsked, VaultWorkAnswer> Seed =>
        new(
            Group,
            "POST /vaults/{name}/seed",
            Admin,
            [],
            "Seeds a vault with a complete backup set from another vault. Supports a dry run."
        );

    public static Contract<RepairAsked, VaultWorkAnswer> Repair =>
        new(
            Group,
            "POST /vaults/{name}/repair",
            Admin,
            [VaultRepair],
            "Repairs the index, packs or snapshots of a vault. Supports a dry run."
        );
}
