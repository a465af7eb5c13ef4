using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.Vaults;

/// <summary>Vaults themselves, in whose name it is asked: made, their passwords, their locks. A helper on a node does it.</summary>
internal sealed class KeyDesk(AgentLink agent, VaultDesk vaults, FormatGuard format)
{
    private const string UpdateJobs = "Update password-file in the jobs and roles that you declared yourself.";

    /// <summary>The passwords that open a vault, without them.</summary>
    public async Task<IReadOnlyList<VaultKey>> ListAsync(string name, CancellationToken cancellationToken) =>
        [.. (await vaults.LookAsync(ListingHelpers.ListKeys, vaults.Require(name), null, new LookRequest(LookKind.Keys), cancellationToken)).Select(key => new VaultKey(key.Id, key.User, key.Host, key.Created, key.Current))];

    /// <summary>Adds a password that opens a vault too; with <see cref="KeyAsked.Use"/> the vault is opened with it from then on.</summary>
    /// <exception cref="HoldfastException">Code <c>key.invalid</c>, or what the vault says.</exception>
    public async Task<string> AddAsync(string name, KeyAsked asked, Person by, CancellationToken cancellationToken)
    {
        var vault = vaults.Require(name);
        if (asked is { Use: true, PasswordFile: null }) return await RotateAsync(vault, asked.Password ?? PasswordRules.Generate(), by, cancellationToken);
        if (asked.Password is null == asked.PasswordFile is null) throw Invalid("password: specify exactly one of password and passwordFile.", "Nothing was changed.");
        if (asked.Use) PasswordRules.RequireSavedSheet(vault, "replace the password of");
        if (asked.PasswordFile is { } file && !file.StartsWith('/')) throw Invalid("passwordFile: must be an absolute path.", "Nothing was changed.");
        var key = await ActAsync(vault, new(VaultAct.AddKey, "", "", asked.Password, asked.PasswordFile), VaultChangeHelpers.AddKey, by, cancellationToken);
        if (!asked.Use) return $"Key {key.Id[..10]} was added to vault {name}.";
        // What was there before still opens it: jobs that were written by hand name its file, and nobody is locked out half-way.
        await vaults.PutAsync(vault.Name, new VaultPut(vault.Location, asked.PasswordFile!, vault.Node), by, cancellationToken);
        return $"Key {key.Id[..10]} was added, and vault {name} now uses {asked.PasswordFile}. The old password stays valid until its key is removed.";
    }

    /// <summary>Removes a password.</summary>
    /// <exception cref="HoldfastException">What the vault says: the one in use stays.</exception>
    public async Task<string> RemoveAsync(string name, string key, Person by, CancellationToken cancellationToken)
    {
        var vault = vaults.Require(name);
        // It may be the key of the only sheet that was saved, or the one that jobs still use.
        foreach (var alias in vaults.All.Where(other => other.Location == vault.Location)) PasswordRules.RequireSavedSheet(alias, "remove a key of");
        if (await vaults.ListRetiredUsersAsync(vault.Location, cancellationToken) is [var first, ..] users)
            throw new HoldfastException(ErrorKind.Conflict, "vault.password-in-use", $"An earlier password of vault {name} is still used by {first}{(users.Count > 1 ? $" and {users.Count - 1} more" : "")}.", UpdateJobs);
        return $"Key {(await ActAsync(vault, new(VaultAct.RemoveKey, "", "", Key: key), VaultChangeHelpers.RemoveKey, by, cancellationToken)).Id[..10]} was removed from vault {name}.";
    }

    /// <summary>Removes locks whose owners are gone, or all.</summary>
    public async Task<string> UnlockAsync(string name, UnlockAsked asked, Person by, CancellationToken cancellationToken) =>
        (await ActAsync(vaults.Require(name), new(VaultAct.Unlock, "", "", All: asked.All), VaultChangeHelpers.UnlockVault, by, cancellationToken)).Removed is var removed
            ? removed switch { 0 => $"Vault {name} had no {(asked.All ? "lock" : "stale lock")}.", 1 => "1 lock was removed.", _ => $"{removed} locks were removed." } : "";

    /// <summary>Makes a vault where it is said to be.</summary>
    /// <exception cref="HoldfastException">What the vault says: one that is there already stays as it is.</exception>
    public async Task<Done> CreateAsync(string name, CreateAsked asked, Person by, CancellationToken cancellationToken)
    {
        var (vault, like) = (vaults.Require(name), asked.Like is { } other ? vaults.Require(other) : null);
        var made = await ActAsync(vault, new(VaultAct.Create, "", "", Like: like?.Location, LikePasswordFile: like?.PasswordFile), VaultChangeHelpers.CreateVault, by, cancellationToken);
        vaults.Outdate(vault.Name);
        return new($"Vault {name} was created ({made.Id[..10]}). Store its password safely: the data cannot be recovered without it.") { Warning = made.Warning };
    }

    private async Task<string> RotateAsync(VaultRecord vault, string password, Person by, CancellationToken cancellationToken)
    {
        if (PasswordRules.ProblemOf(password) is { } problem) throw Invalid($"password: {problem}", "Nothing was changed.");
        await format.RequireAsync("A sealed vault password", cancellationToken);
        var key = await ActAsync(vault, new(VaultAct.AddKey, "", "", password), VaultChangeHelpers.AddKey, by, cancellationToken);
        var revision = Revisions.Of(vault.AsSet, RestJson.Default.VaultPut);
        await vaults.PutAsync(vault.Name, new VaultPut(vault.Location, Node: vault.Node, Revision: revision) { VaultPassword = password }, by, cancellationToken);
        return $"Key {key.Id[..10]} was added, and its password is sealed in the cluster. "
            + $"Save the new recovery sheet of vault {vault.Name}. {UpdateJobs} "
            + "The old password stays valid until its key is removed. "
            + "The data key stays the same, so whoever has opened the vault before can still decrypt it. "
            + "To replace that key too, fill a new vault: see 'Move without pausing the backups' in the manual.";
    }

    private async Task<T> ActAsync<T>(VaultRecord vault, VaultActRequest request, HelperCall<VaultActRequest, T> call, Person by, CancellationToken cancellationToken) =>
        LookOutput.Read(call, await agent.DownloadAsync(NodeVaultApi.ChangeVault.At(vaults.NodeFor(vault)), request with { Vault = vault.Location, PasswordFile = vault.PasswordFile }, cancellationToken, by.Caller));

    private static HoldfastException Invalid(string message, string hint) => new(ErrorKind.Invalid, "key.invalid", message, hint);
}
