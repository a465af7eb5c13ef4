using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Reports;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Vaults;

/// <summary>The operations on registered vaults.</summary>
public static class VaultApi
{
    private static readonly ApiGroup Group = new(ApiArea.Vaults, ApiServers.Rest);

    public static Contract<IReadOnlyList<VaultInfo>> List => new(Group, "/vaults", "Lists registered vaults.");

    public static Contract<VaultPut, Done> Put =>
        new(
            Group,
            "PUT /vaults/{name}",
            Configures,
            [DeclarationChange, VaultDelete],
            "Creates or registers a vault, or updates its settings."
        )
        {
            ReadOnlyFieldsOf = typeof(VaultInfo),
        };

    public static Contract<Done> Delete =>
        new(Group, "DELETE /vaults/{name}", Deletes, [VaultDelete], "Unregisters a vault. Its data is kept.");

    public static Contract<VaultAccessInfo> GetAccess =>
        new(Group, "POST /vaults/{name}/access", Reveals, [], "Returns a vault's password and credentials. Audited.");

    public static Contract<RecoverySheet> ShowSheet =>
        new(Group, "POST /vaults/{name}/sheet", Reveals, [], "Returns a vault's recovery sheet. Audited.");

    public static Contract<SheetConfirmation, Done> ConfirmSheet =>
        new(Group, "POST /vaults/{name}/sheet/confirm", Configures, [], "Confirms that the recovery sheet was saved.");

    public static Contract<Done> Test =>
        new(
            Group,
            "POST /vaults/{name}/test",
            Configures,
            [],
            "Tests a vault by opening it and listing its snapshots."
        );

    public static Contract<Done> RefreshCatalog =>
        new(Group, "POST /vaults/{name}/catalogue", Configures, [], "Refreshes the snapshot catalog of a vault.");

    public static Contract<IReadOnlyList<FoundFile>> FindFiles =>
        new(Group, "/vaults/{name}/files", "Finds files in all snapshots of a vault.", Inspects)
        {
            Query = [("pattern", "File name pattern with * and ?. A pattern with a slash matches the full path.")],
        };

    public static Contract<FileSearchPage> Search =>
        new(Group, "/vaults/{name}/search", "Finds files by a part of their name, with their versions.", Inspects)
        {
            Query =
            [
                ("text", "A part of the name, or a pattern with * and ?, in any case. With a slash, of the path."),
                ("until", "Skips snapshots after this time. Pass the field next of the previous page."),
            ],
        };

    public static Contract<IReadOnlyList<VaultCapacity>> ListCapacity =>
        new(Group, "/vault-capacity", "Lists the size, free space and forecast of each registered vault.");

    public static Contract<VaultFigures> GetStatistics =>
        new(Group, "/vaults/{name}/statistics", "Returns the restore size and stored size of a vault.", Inspects);

    public static Contract<CreateAsked, Done> Create =>
        new(
            Group,
            "POST /vaults/{name}/create",
            Configures,
            [],
            "Initializes a registered vault. An existing vault is not modified."
        );

    public static Contract<IReadOnlyList<VaultKey>> ListKeys =>
        new(Group, "/vaults/{name}/keys", "Lists the keys of a vault.", Inspects);

    public static Contract<KeyAsked, Done> AddKey =>
        new(
            Group,
            "POST /vaults/{name}/keys",
            Configures,
            [],
            "Adds a key to a vault and optionally switches the cluster to it."
        );

    public static Contract<Done> RemoveKey =>
        new(
            Group,
            "DELETE /vaults/{name}/keys/{key}",
            Deletes,
            [KeyRemove],
            "Removes a key from a vault. The key in use cannot be removed."
        );

    public static Contract<UnlockAsked, Done> Unlock =>
        new(
            Group,
            "POST /vaults/{name}/unlock",
            Deletes,
            [VaultUnlock],
            "Removes stale locks, or all locks, from a vault."
        );

    public static Contract<CheckAsked, VaultWorkAnswer> Check =>
        new(
            Group,
            "POST /vaults/{name}/check",
            Configures,
            [],
            "Checks the integrity of a vault and optionally reads its data."
        );

    public static Contract<VerifyRequest, VaultWorkAnswer> Verify =>
        new(Group, "POST /vaults/{name}/verify", Configures, [], "Starts a test restore of one snapshot.");

    public static Contract<PruneAsked, VaultWorkAnswer> Prune =>
        new(
            Group,
            "POST /vaults/{name}/prune",
            Deletes,
            [VaultPrune],
            "Prunes unreferenced data from a vault. Supports a dry run."
        );

    public static Contract<ForgetAsked, VaultWorkAnswer> Forget =>
        new(
            Group,
            "POST /vaults/{name}/forget",
            Deletes,
            [SnapshotForget, VaultPrune],
            "Applies retention rules to a vault and prunes it. Supports a dry run."
        );

    public static Contract<PruneAsked, VaultWorkAnswer> EmptyTrash =>
        new(
            Group,
            "POST /vaults/{name}/empty-trash",
            Deletes,
            [SnapshotForget, VaultPrune],
            "Deletes the snapshots in a vault's trash before their deadline, and prunes it. Supports a dry run."
        );

    public static Contract<CopyAsked, VaultWorkAnswer> Copy =>
        new(
            Group,
            "POST /vaults/{name}/copy",
            Configures | Reveals,
            [],
            "Copies snapshots into a vault from another one."
        );

    public static Contract<SeedAsked, VaultWorkAnswer> Seed =>
        new(
            Group,
            "POST /vaults/{name}/seed",
            Configures | Reveals,
            [],
            "Seeds a vault with a complete backup set from another vault. Supports a dry run."
        );

    public static Contract<RepairAsked, VaultWorkAnswer> Repair =>
        new(
            Group,
            "POST /vaults/{name}/repair",
            Deletes,
            [VaultRepair],
            "Heals a vault from another one, or repairs its index, packs or snapshots. A repair supports a dry run."
        );
}
