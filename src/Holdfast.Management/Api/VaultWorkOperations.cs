using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Vaults;
using static Holdfast.Management.Api.Answering;

namespace Holdfast.Management.Api;

/// <summary>What keeps vaults in order: their passwords and locks, and work that takes its time, which is a job of its own.</summary>
internal sealed class VaultWorkOperations(KeyDesk keys, WorkDesk work)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        Send("POST", "/vaults/{name}/create", AccessLevel.Admin, "Initializes a registered vault. An existing vault is not modified.", RestJson.Default.CreateAsked, ApiJson.Default.Done, async (http, by, asked) =>
            new Done(await keys.CreateAsync(NodeApi.Part(http, "name"), asked, by, http.RequestAborted))),
        Get("/vaults/{name}/keys", AccessLevel.Operator, "Lists the keys of a vault.", RestJson.Default.IReadOnlyListVaultKey, (http, _) => keys.ListAsync(NodeApi.Part(http, "name"), http.RequestAborted)),
        Send("POST", "/vaults/{name}/keys", AccessLevel.Admin, "Adds a key to a vault and optionally switches the cluster to it.", RestJson.Default.KeyAsked, ApiJson.Default.Done, async (http, by, asked) =>
            new Done(await keys.AddAsync(NodeApi.Part(http, "name"), asked, by, http.RequestAborted))),
        Act("DELETE", "/vaults/{name}/keys/{key}", AccessLevel.Admin, "Removes a key from a vault. The key in use cannot be removed.", (http, by) => keys.RemoveAsync(NodeApi.Part(http, "name"), NodeApi.Part(http, "key"), by, http.RequestAborted)),
        Send("POST", "/vaults/{name}/unlock", AccessLevel.Admin, "Removes stale locks, or all locks, from a vault.", RestJson.Default.UnlockAsked, ApiJson.Default.Done, async (http, by, asked) =>
            new Done(await keys.UnlockAsync(NodeApi.Part(http, "name"), asked, by, http.RequestAborted))),
        Work("check", "Checks the integrity of a vault and optionally reads its data.", RestJson.Default.CheckAsked, work.CheckAsync),
        Work("prune", "Prunes unreferenced data from a vault. Supports a dry run.", RestJson.Default.PruneAsked, work.PruneAsync),
        Work("forget", "Applies retention rules to a vault and prunes it. Supports a dry run.", RestJson.Default.ForgetAsked, work.ForgetAsync),
        Work("copy", "Copies snapshots into a vault from another one.", RestJson.Default.CopyAsked, work.CopyAsync),
        Work("seed", "Seeds a vault with a complete backup set from another vault. Supports a dry run.", RestJson.Default.SeedAsked, work.SeedAsync),
        Work("repair", "Repairs the index, packs or snapshots of a vault. Supports a dry run.", RestJson.Default.RepairAsked, work.RepairAsync),
    ];

    private static Operation Work<T>(string what, string summary, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> body, Func<string, T, People.Person, CancellationToken, Task<VaultWorkAnswer>> act) =>
        Send("POST", $"/vaults/{{name}}/{what}", AccessLevel.Admin, summary, body, RestJson.Default.VaultWorkAnswer, (http, by, asked) => act(NodeApi.Part(http, "name"), asked, by, http.RequestAborted));
}
