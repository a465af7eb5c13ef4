using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Hosting;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Api;

/// <summary>What keeps vaults in order: their passwords and locks, and work that takes its time, which is a job of its own.</summary>
internal sealed class VaultWorkOperations(KeyDesk keys, WorkDesk work, Policies.PolicyKeeper keeper)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        VaultApi.Create.HandledBy((http, by, asked) =>
            keys.CreateAsync(NodeApi.Part(http, "name"), asked, by, http.RequestAborted)),
        VaultApi.ListKeys.HandledBy((http, _) => keys.ListAsync(NodeApi.Part(http, "name"), http.RequestAborted)),
        VaultApi.AddKey.HandledBy(async (http, by, asked) =>
        {
            var (name, stop) = (NodeApi.Part(http, "name"), http.RequestAborted);
            var (message, warning) = await keeper.FollowAsync(name, () => keys.AddAsync(name, asked, by, stop), stop);
            return new Done(message) { Warning = warning };
        }),
        VaultApi.RemoveKey.HandledBy((http, by) => keys.RemoveAsync(NodeApi.Part(http, "name"), NodeApi.Part(http, "key"), by, http.RequestAborted)),
        VaultApi.Unlock.HandledBy(async (http, by, asked) =>
            new Done(await keys.UnlockAsync(NodeApi.Part(http, "name"), asked, by, http.RequestAborted))),
        Work(VaultApi.Check, work.CheckAsync),
        Work(VaultApi.Verify, work.VerifyAsync),
        Work(VaultApi.Prune, work.PruneAsync),
        Work(VaultApi.Forget, work.ForgetAsync),
        Work(VaultApi.EmptyTrash, work.EmptyTrashAsync),
        Work(VaultApi.Copy, work.CopyAsync),
        Work(VaultApi.Seed, work.SeedAsync),
        Work(VaultApi.Repair, work.RepairAsync),
    ];

    private static Operation Work<T>(Contract<T, VaultWorkAnswer> contract, Func<string, T, People.Person, CancellationToken, Task<VaultWorkAnswer>> act) =>
        contract.HandledBy((http, by, asked) => act(NodeApi.Part(http, "name"), asked, by, http.RequestAborted));
}
