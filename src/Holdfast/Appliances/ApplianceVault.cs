using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.Linux.Files;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Appliances;

/// <summary>One cluster's vault on an appliance, and the file with its password.</summary>
/// <param name="givenPasswordFile">Replaces the stored or generated password.</param>
internal sealed class ApplianceVault(
    Invocation run,
    ConnectionOptions connection,
    string path,
    string storedPasswordFile,
    string? givenPasswordFile
)
{
    public bool HasPassword => givenPasswordFile is not null || File.Exists(storedPasswordFile);

    public bool Exists => File.Exists(Path.Join(path, "config"));

    /// <summary>Checks that the password can be read and opens the vault, if there is one.</summary>
    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        if (!HasPassword)
            return;
        ReadPassword().Dispose();
        ReadPassword().Dispose(); // A pipe is empty the second time, and must not replace the stored password.
        if (Exists)
            await (await OpenAsync(path, cancellationToken)).DisposeAsync();
    }

    /// <summary>Opens any vault with this vault's password.</summary>
    public Task<OpenedVault> OpenAsync(string location, CancellationToken cancellationToken) =>
        connection.OpenAsync(
            run,
            new(location, "the appliance"),
            () => Task.FromResult(ReadPassword()),
            new() { Time = run.Surroundings.Time },
            cancellationToken
        );

    /// <summary>Saves the password, then creates the vault if it is missing.</summary>
    public async Task EnsureAsync(OpenedVault? source, CancellationToken cancellationToken)
    {
        if (givenPasswordFile is not null)
            DurableFile.Write(storedPasswordFile, File.ReadAllBytes(givenPasswordFile), ApplianceSecrets.OwnerOnly);
        else if (!HasPassword)
            ApplianceSecrets.Write(storedPasswordFile, ApplianceSecrets.Generate() + "\n");
        if (Exists)
            return;
        await using var backend = new DirectoryBackend(path);
        using var password = VaultPassword.FromFile(storedPasswordFile);
        var options = new VaultInitOptions { ChunkerPolynomial = source?.Repository.Config.ChunkerPolynomial };
        await using var created = await VaultRepository.InitAsync(backend, password, options, cancellationToken);
    }

    /// <summary>Copies the snapshots that it does not have yet.</summary>
    /// <returns>The error to end with if damaged or unreadable snapshots were skipped.</returns>
    public async Task<HoldfastException?> CopyFromAsync(OpenedVault source, CancellationToken cancellationToken)
    {
        var time = run.Surroundings.Time;
        await using var reading = await ReadLock.TakeAsync(
            source.Repository,
            run.Report.Warn,
            run.Surroundings.Time,
            cancellationToken
        );
        await using var target = await OpenAsync(path, cancellationToken);
        await using var held = await VaultLock.ShareAsync(target.Repository, time, cancellationToken);
        var (all, incomplete) = await SnapshotCopy.ListAsync(source.Repository, run.Report.Warn, cancellationToken);
        var copy = new SnapshotCopy(source.Repository, target.Repository, held, new RunDisplay(run, "snapshots"), time);
        var (copied, damage) = await copy.RunAsync(all, _ => { }, cancellationToken);
        run.Report.Info(SnapshotCopy.Summarize(copied));
        return damage ?? incomplete;
    }

    private VaultPassword ReadPassword() => VaultPassword.FromFile(givenPasswordFile ?? storedPasswordFile);
}
