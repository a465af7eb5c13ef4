using System.Text;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Vaults;

/// <summary>Handles the <see cref="VaultChangeHelpers"/> for a vault, its keys and its locks.</summary>
internal static class VaultChanges
{
    public static HelperHandler[] Handlers() =>
        [
            VaultChangeHelpers.CreateVault.HandledBy(CreateVaultAsync),
            VaultChangeHelpers.AddKey.HandledBy(AddKeyAsync),
            VaultChangeHelpers.RemoveKey.HandledBy(RemoveKeyAsync),
            VaultChangeHelpers.UnlockVault.HandledBy(UnlockVaultAsync),
        ];

    public static async Task<CreatedVault> CreateAsync(
        IVaultBackend backend,
        string location,
        VaultPassword password,
        int version,
        ulong? polynomial,
        CancellationToken stop
    )
    {
        var warning = VaultUrl.Parse(location) is VaultUrl.Directory directory ? WarningAbout(directory.Path) : null;
        await using var vault = await VaultRepository.InitAsync(
            backend,
            password,
            new() { Version = version, ChunkerPolynomial = polynomial },
            stop
        );
        return new(vault.Config.Id, backend.Location, vault.Config.Version, warning);
    }

    private static string? WarningAbout(string directory)
    {
        var everything = new EnumerationOptions { AttributesToSkip = 0 };
        return
            Directory.Exists(directory)
            && Directory
                .EnumerateFileSystemEntries(directory, "*", everything)
                .Any(entry => Path.GetFileName(entry) != "lost+found")
            ? $"{directory} was not empty, so the vault's files are now mixed with others. Prefer a directory of its own."
            : null;
    }

    private static async Task<CreatedVault> CreateVaultAsync(
        VaultActRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        var vaults = new HelperVaults(context);
        await using var model = request.Like is { } like
            ? await vaults.OpenAsync(new(like, request.LikePasswordFile!), stop)
            : null;
        await using var backend = vaults.Connect(request.Vault);
        using var password = PasswordFiles.Read(request.PasswordFile, context.Logins);
        return await CreateAsync(
            backend,
            request.Vault,
            password,
            VaultConfig.NewestVersion,
            model?.Repository.Config.ChunkerPolynomial,
            stop
        );
    }

    private static async Task<VaultKeyChange> AddKeyAsync(
        VaultActRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(
            new(request.Vault, request.PasswordFile),
            stop
        );

        // Trimmed like the content of a password file, so that such a file opens the key.
        using var password = request.NewPasswordFile is { } file
            ? PasswordFiles.Read(file, context.Logins)
            : VaultPassword.FromCommandOutput(Encoding.UTF8.GetBytes(request.Password!.TrimStart('\uFEFF')));
        return new("added", await vault.Repository.Keys.AddAsync(password, parameters: null, stop));
    }

    private static async Task<VaultKeyChange> RemoveKeyAsync(
        VaultActRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(
            new(request.Vault, request.PasswordFile),
            stop
        );
        return new("removed", await vault.Repository.Keys.RemoveAsync(request.Key!, stop));
    }

    private static async Task<UnlockLine> UnlockVaultAsync(
        VaultActRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(
            new(request.Vault, request.PasswordFile),
            stop
        );
        return new(await VaultLock.UnlockAsync(vault.Repository, request.All, context.Time, stop));
    }
}
