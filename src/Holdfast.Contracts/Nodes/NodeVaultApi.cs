using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Nodes;

/// <summary>What the management service has a node do with vaults and volumes.</summary>
public static class NodeVaultApi
{
    private static readonly ApiGroup Group = new(ApiArea.Vaults, ApiServers.NodeSocket);

    public static Contract<VaultLoginPut, Done> PutLogin =>
        new(Group, "PUT /vault-logins", Configures, [], "Saves or removes the credentials of a vault server.");

    public static Contract<SealPasswordRequest, Done> SealPassword =>
        new(Group, "POST /vault-passwords/seal", Configures, [], "Encrypts and saves a vault password.")
        {
            Servers = ApiServers.Node, // An appliance saves the CHAP secrets of its disks.
        };

    public static Contract<SealedPasswordRequest, SealedPasswordUsers> ListPasswordUsers =>
        new(Group, "POST /vault-passwords/users", Reveals, [], "Lists the roles and jobs that use a sealed password.")
        {
            IsAudited = false,
        };

    public static Contract<SealedPasswordRequest, Done> DeletePassword =>
        new(
            Group,
            "POST /vault-passwords/delete",
            Configures,
            [],
            "Deletes a sealed password that no role or job uses."
        )
        {
            Servers = ApiServers.Node,
        };

    public static Contract<VaultAccessRequest, VaultAccessInfo> Reveal =>
        new(Group, "POST /vault-passwords/reveal", Reveals, [], "Returns the password and credentials of a vault.");

    public static Contract<LookRequest, Stream> Look =>
        new(
            Group,
            "POST /nodes/{node}/look",
            Reveals,
            [],
            "Runs a read-only query on a node and returns its JSON output."
        )
        {
            IsAudited = false,
        };

    public static Contract<SnapshotActRequest, Stream> ChangeSnapshot =>
        new(
            Group,
            "POST /nodes/{node}/snapshots/{snapshot}",
            Deletes,
            [SnapshotForget, HoldRelease],
            "Tags, holds, forgets or undeletes a snapshot from a node."
        );

    public static Contract<VaultActRequest, Stream> ChangeVault =>
        new(
            Group,
            "POST /nodes/{node}/vault",
            Deletes,
            [KeyRemove, VaultUnlock],
            "Initializes or unlocks a vault, or changes its keys, from a node."
        );

    public static Contract<DumpRequest, Stream> Dump =>
        new(Group, "POST /nodes/{node}/dump", Reveals, [], "Streams a file or directory of a snapshot from a node.");
}
