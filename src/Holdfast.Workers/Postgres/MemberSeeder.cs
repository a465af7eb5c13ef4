using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Accounts;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Databases;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Postgres;

/// <summary>Fills a member's data directory from a vault.</summary>
internal sealed class MemberSeeder(MemberSeedOptions options, Action<string> warn, TimeProvider time)
{
    // One run of a WAL job at a policy's default interval, and archive_timeout.
    private static readonly TimeSpan WalPatience = TimeSpan.FromMinutes(7);
    private static readonly TimeSpan WalPoll = TimeSpan.FromSeconds(3);

    public static HelperHandler[] Handlers() => [MemberHelpers.Seed.HandledBy(HandleAsync)];

    /// <summary>Gives up root for good, and restores the directory.</summary>
    public async Task<MemberSeedResult> RunAsync(OpenedVault vault, CancellationToken cancellationToken)
    {
        var database = options.Database;
        var target = DatabaseRestorePoint.TargetOf(database);
        ContinueAs(options.User);
        if (options.StandbyFrom is not null)
            await WaitForWalAsync(vault.Repository, cancellationToken);

        var repository = await vault.LockedAsync(cancellationToken);
        var (chain, _) = await DatabaseRestorePoint.ChainAsync(repository, database, warn, cancellationToken);
        var seed = new MemberSeed(
            new()
            {
                Name = database.Name,
                Programs = options.Programs,
                Time = time,
            },
            new()
            {
                Vault = repository,
                Chain = chain,
                Folder = options.Directory,
                Target = target,
                Base = database.Base,
                ReplaceSource = database.ReplaceSource,
                IsInPlace = options.IsInPlace,
            }
        );
        var primary = options.StandbyFrom is null ? await seed.RestorePrimaryAsync(cancellationToken) : null;
        foreach (var warning in primary?.Warnings ?? await seed.RestoreStandbyAsync(cancellationToken))
            warn(warning);
        return new(primary?.ReachedPoint);
    }

    private static async Task<MemberSeedResult> HandleAsync(
        MemberSeedRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context) { UsesCaches = false }.OpenAsync(request.Vault, stop);
        var seeder = new MemberSeeder(request.Options, text => context.Warn(NameText.ForPeople(text)), context.Time);
        return await seeder.RunAsync(vault, stop);
    }

    // The account controls the directory and its parent, so root must not follow any path there.
    private static void ContinueAs(string user)
    {
        var account = Account.Find(user)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "database.user-missing",
                $"The account '{user}' does not exist.",
                "Install PostgreSQL, or set 'user'."
            );
        if (!Environment.IsPrivilegedProcess)
            return;
        RootDrop.To(account);
        Environment.SetEnvironmentVariable("HOME", null); // A restarted rclone then looks up the account's own.
    }

    private async Task WaitForWalAsync(VaultRepository vault, CancellationToken cancellationToken)
    {
        if (Lsn.TryParse(options.StandbyFrom) is not { } position || options.Database.Timeline is not { } timeline)
            throw new UsageException("standby-from", "--standby-from needs an LSN and --timeline.", "Set both.");

        for (var began = time.GetTimestamp(); ; )
        {
            var (chain, _) = await DatabaseRestorePoint.ChainAsync(vault, options.Database, warn, cancellationToken);
            if (MemberSeed.Reaches(chain, timeline, position))
                return;
            if (!options.Wait || time.GetElapsedTime(began) > WalPatience)
                break;
            await Task.Delay(WalPoll, time, cancellationToken);
        }

        throw new HoldfastException(
            ErrorKind.Conflict,
            "database.wal-missing",
            $"The WAL in the vault does not reach {position} on timeline {timeline}.",
            "Check the WAL backup job."
        );
    }
}
