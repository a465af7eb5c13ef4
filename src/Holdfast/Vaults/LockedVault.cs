using Holdfast.Cli.CommandLine;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>A vault that a command has opened and locked.</summary>
internal sealed class LockedVault(OpenedVault opened, VaultLock held) : IAsyncDisposable
{
    public VaultRepository Repository => opened.Repository;

    public VaultLock Lock => held;

    /// <summary>Opens and locks: exclusively to remove or rewrite, shared to read what must not be removed meanwhile, or to add.</summary>
    public static async Task<LockedVault> OpenAsync(
        Invocation run, VaultAccess access, bool exclusive, CancellationToken cancellationToken, bool asItIs = false)
    {
        var opened = await access.OpenAsync(run, cancellationToken, asItIs);
        return await LockAsync(run, opened, exclusive, cancellationToken);
    }

    /// <summary>Opens the destination of a copy, and takes a shared lock.</summary>
    public static async Task<LockedVault> OpenDestinationAsync(Invocation run, VaultAccess access, CancellationToken cancellationToken) =>
        await LockAsync(run, await access.OpenDestinationAsync(run, cancellationToken), exclusive: false, cancellationToken);

    private static async Task<LockedVault> LockAsync(Invocation run, OpenedVault opened, bool exclusive, CancellationToken cancellationToken)
    {
        try
        {
            var time = run.Surroundings.Time;
            return new(opened, exclusive ? await VaultLock.ExcludeAsync(opened.Repository, time, cancellationToken) : await VaultLock.ShareAsync(opened.Repository, time, cancellationToken));
        }
        catch
        {
            await opened.DisposeAsync();
            throw;
        }
    }

    /// <summary>All snapshots; of one that cannot be read the person is told.</summary>
    public static Task<IReadOnlyList<Snapshot>> SnapshotsAsync(Invocation run, VaultRepository vault, CancellationToken cancellationToken) =>
        SnapshotFiles.ListAsync(vault, LeftOut(run), cancellationToken);

    /// <summary>The readable snapshots, and the error to end with if a command needs others too.</summary>
    /// <param name="names">The snapshots that the command is limited to.</param>
    public static async Task<(IReadOnlyList<Snapshot> All, HoldfastException? Incomplete)> ListAsync(
        Invocation run, VaultRepository vault, string[] names, CancellationToken cancellationToken)
    {
        var (all, unreadable) = await SnapshotCopy.ListAsync(vault, run.Report.Warn, cancellationToken);
        return (all, unreadable is null || names.Length > 0 ? null : new(ErrorKind.Conflict, "snapshot.some-unreadable",
            "The snapshots that cannot be read were skipped.", "The warnings name them. Run 'holdfast vault check'."));
    }

    /// <summary>What tells the person of a snapshot that cannot be read.</summary>
    public static Action<VaultFile, HoldfastException> LeftOut(Invocation run) => VaultWarnings.LeftOut(run.Report.Warn);

    public async ValueTask DisposeAsync()
    {
        await held.DisposeAsync();
        await opened.DisposeAsync();
    }
}
