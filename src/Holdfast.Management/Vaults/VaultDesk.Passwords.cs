using System.Collections.Concurrent;
using System.Collections.Immutable;
using Holdfast.Contracts;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Api;
using Holdfast.Management.People;

namespace Holdfast.Management.Vaults;

/// <content>
/// Sealed passwords. A registration lets go of one only when its recovery sheet is saved, or when the replacement has
/// just opened the same vault. It is then retired, and deleted once no role or job refers to it.
/// </content>
internal sealed partial class VaultDesk
{
    // A sheet is needed most during an outage, so it does not wait long for the vault.
    private static readonly TimeSpan SheetCheckLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ModelSearchLimit = TimeSpan.FromSeconds(8);

    private readonly SealedPasswordClient _passwords = new(agent);
    private readonly ConcurrentDictionary<string, string> _shownSheets = new(StringComparer.Ordinal);

    private ImmutableArray<RetiredPassword> Retired =>
        documents.Find(VaultsRecord.Document, MachineJson.Default.VaultsRecord)?.Retired ?? [];

    public Task<VaultAccessInfo> GetAccessAsync(string name, Person by, CancellationToken cancellationToken) =>
        _passwords.RevealAsync(Require(name), "open the vault", by, cancellationToken);

    /// <summary>Returns the sealed password; null if it is in a file, or lost.</summary>
    public async Task<string?> FindPasswordAsync(VaultRecord vault, Person by, CancellationToken cancellationToken) =>
        SealedPassword.IsReference(vault.PasswordFile)
            ? (await FindAccessAsync(vault with { Location = "" }, by, cancellationToken))?.Password
            : null;

    /// <summary>Returns the stored credentials of its server; null if there are none, or they are lost.</summary>
    public async Task<VaultLogin?> FindLoginAsync(VaultRecord vault, Person by, CancellationToken cancellationToken) =>
        (await FindAccessAsync(vault with { PasswordFile = "" }, by, cancellationToken))?.Login;

    /// <summary>
    /// Returns why there is no reachable vault at a location, which need not be registered; else null.
    /// </summary>
    public async Task<HoldfastException?> ProbeAsync(VaultRecord vault, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(SheetCheckLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var request = new LookRequest(LookKind.Probe, vault.Location);
            await agent.DownloadAsync(NodeVaultApi.Look.At(NodeFor(vault)), request, either.Token);
            return null;
        }
        catch (HoldfastException error)
        {
            return error;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var message = $"Vault {vault.Name} did not answer within {Durations.Format(SheetCheckLimit)}.";
            return new(ErrorKind.Unavailable, "vault.unreachable", message, "Check its server, and retry.");
        }
    }

    /// <exception cref="HoldfastException">Codes <c>vault.not-sealed</c>, <c>vault.wrong-password</c>.</exception>
    public async Task<RecoverySheet> ShowSheetAsync(string name, Person by, CancellationToken cancellationToken)
    {
        var vault = RequireSealed(name);
        await RefuseWrongPasswordAsync(vault, cancellationToken);
        var access = await _passwords.RevealAsync(vault, "show the recovery sheet", by, cancellationToken);
        _shownSheets[vault.Name] = RevisionOf(vault);
        return new(vault.Name, RecoverySheetText.Write(vault, access, time.GetUtcNow()), RevisionOf(vault));
    }

    /// <exception cref="HoldfastException">Codes <c>vault.not-sealed</c>, <c>vault.sheet-outdated</c>, <c>vault.wrong-password</c>.</exception>
    public async Task ConfirmSheetAsync(string name, string? revision, Person by, CancellationToken cancellationToken)
    {
        var vault = RequireSealed(name);
        revision ??= _shownSheets.GetValueOrDefault(vault.Name);
        await RefuseWrongPasswordAsync(vault, cancellationToken);
        await ChangeAsync(
            vaults =>
                vaults.FirstOrDefault(known => known.Name == vault.Name) is { } current
                && RevisionOf(current) == revision
                    ? vaults.Replace(current, current with { SheetUnsaved = false })
                    : throw new HoldfastException(
                        ErrorKind.Conflict,
                        "vault.sheet-outdated",
                        $"This is not the current recovery sheet of vault {vault.Name}, or none was shown yet.",
                        $"Show it in the console or with 'holdfast vault sheet {vault.Name}', save it, and confirm again."
                    ),
            $"confirmed saving the recovery sheet of vault {vault.Name}",
            by,
            cancellationToken
        );
    }

    /// <summary>The roles and jobs that still open a vault with an earlier sealed password.</summary>
    public async Task<IReadOnlyList<string>> ListRetiredUsersAsync(string location, CancellationToken cancellationToken)
    {
        List<string> users = [];
        foreach (var retired in Retired.Where(retired => retired.Location == location))
            users.AddRange(await _passwords.ListUsersAsync(retired.Reference, cancellationToken));
        return users;
    }

    public async Task DeleteUnusedPasswordsAsync(CancellationToken cancellationToken)
    {
        foreach (var retired in Retired)
        {
            if ((await _passwords.ListUsersAsync(retired.Reference, cancellationToken)).Count > 0)
                continue;
            await _passwords.DeleteAsync(retired.Reference, cancellationToken);
            await documents.ChangeAsync(
                VaultsRecord.Document,
                MachineJson.Default.VaultsRecord,
                record => record?.Without(retired),
                audit: null,
                cancellationToken
            );
        }
    }

    private static string RevisionOf(VaultRecord vault) => Revisions.Of(vault.AsSet, RestJson.Default.VaultPut);

    private async Task<VaultAccessInfo?> FindAccessAsync(VaultRecord vault, Person by, CancellationToken stop)
    {
        try
        {
            return await _passwords.RevealAsync(vault, "compare or export its settings", by, stop);
        }
        catch (HoldfastException lost) when (lost.Code is "vault.sealed-password-missing" or "vault-login.sealed")
        {
            return null; // Entering it again is the remedy, so that must not fail.
        }
    }

    private VaultRecord RequireSealed(string name) =>
        Require(name) is var vault && SealedPassword.IsReference(vault.PasswordFile)
            ? vault
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "vault.not-sealed",
                $"Vault {vault.Name} has no recovery sheet: its password is in {vault.PasswordFile}.",
                $"Keep a copy of that file outside the cluster, or seal a new password with 'holdfast vault rotate {vault.Name}'."
            );

    /// <summary>Fails if the vault rejects its sealed password, which can be changed without the cluster.</summary>
    private async Task RefuseWrongPasswordAsync(VaultRecord vault, CancellationToken cancellationToken)
    {
        if (await FindRejectionAsync(vault, cancellationToken) is { } wrong)
            throw SealedPassword.Rejected(vault.Name, wrong);
    }

    /// <summary>Otherwise its new sheet could not be saved, and without that the move could not be undone.</summary>
    private async Task RefuseLockedLocationAsync(VaultRecord moved, CancellationToken cancellationToken)
    {
        if (await FindRejectionAsync(moved, cancellationToken) is null)
            return;
        throw new HoldfastException(
            ErrorKind.Invalid,
            "vault.invalid",
            $"location: the password of vault {moved.Name} does not open the vault at {moved.Location}.",
            "Check the location, or give that vault's password with vaultPassword=-. Nothing was changed."
        );
    }

    private async Task<HoldfastException?> FindRejectionAsync(VaultRecord vault, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(SheetCheckLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await LookAsync(vault, null, new LookRequest(LookKind.Keys), either.Token);
        }
        catch (HoldfastException wrong) when (wrong.Code == "vault.wrong-password")
        {
            return wrong;
        }
        catch (Exception error) when (error is HoldfastException or OperationCanceledException)
        {
            // An unreachable vault says nothing about the password.
            cancellationToken.ThrowIfCancellationRequested();
        }

        return null;
    }

    /// <summary>Seals a new password, and creates or opens the vault with it.</summary>
    /// <param name="vault">The new registration. Its password file is ignored if a password is sealed.</param>
    /// <returns>The password file or reference to register, and any warning about a new vault.</returns>
    private async Task<(string File, string? Warning)> PreparePasswordAsync(
        VaultRecord vault,
        VaultPut put,
        Person by,
        CancellationToken cancellationToken
    )
    {
        var password = put.VaultPassword
            ?? (put is { Create: true, PasswordFile: null } ? PasswordRules.Generate() : null);
        if (password is not null)
            vault = vault with { PasswordFile = await _passwords.SealAsync(password, by, cancellationToken) };
        try
        {
            if (put.Create)
            {
                var model = await FindChunkerModelAsync(vault, cancellationToken);
                var request = new VaultActRequest(VaultAct.Create, vault.Location, vault.PasswordFile)
                {
                    Like = model?.Location,
                    LikePasswordFile = model?.PasswordFile,
                };
                var made = await agent.DownloadAsync(
                    NodeVaultApi.ChangeVault.At(NodeFor(vault)),
                    request,
                    cancellationToken,
                    by.Caller
                );
                return (vault.PasswordFile, LookOutput.Read(VaultChangeHelpers.CreateVault, made).Warning);
            }

            if (password is not null)
                await LookAsync(vault, null, new LookRequest(LookKind.Keys), cancellationToken);
            else if (
                SealedPassword.IsReference(vault.PasswordFile)
                && All.Any(one => one.Name == vault.Name && one.Location != vault.Location)
            )
                await RefuseLockedLocationAsync(vault, cancellationToken);
            return (vault.PasswordFile, null);
        }
        catch (HoldfastException failure) when (password is not null)
        {
            // Only the answer may have been lost, and nothing else could open a vault that was created.
            if (put.Create && failure.Kind == ErrorKind.Unavailable && await OpensAsync(vault, cancellationToken))
                return (vault.PasswordFile, null);

            // Either the caller knows this password, or it belongs to a vault that has no data yet.
            await _passwords.DeleteAsync(vault.PasswordFile, cancellationToken);
            throw;
        }
    }

    /// <summary>Returns a vault whose chunker parameters a new one can take, so that they share their blobs.</summary>
    private async Task<VaultRecord?> FindChunkerModelAsync(VaultRecord created, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(ModelSearchLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        var node = NodeFor(created);
        var candidates =
            from vault in All
            where
                TroubleOf(vault.Name) is null && (VaultPlace.IsOnServer(vault.Location) || (vault.Node ?? node) == node)
            orderby VaultPlace.IsOnServer(vault.Location)
            select vault with
            {
                Node = node,
            };
        try
        {
            foreach (var vault in candidates)
            {
                if (await OpensAsync(vault, either.Token))
                    return vault;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Vaults with different parameters still heal each other, only more slowly.
        }

        return null;
    }

    private async Task<bool> OpensAsync(VaultRecord vault, CancellationToken cancellationToken)
    {
        try
        {
            await LookAsync(vault, null, new LookRequest(LookKind.Keys), cancellationToken);
            return true;
        }
        catch (HoldfastException)
        {
            return false;
        }
    }
}
