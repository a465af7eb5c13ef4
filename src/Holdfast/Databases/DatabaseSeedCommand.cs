using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Linux.Accounts;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Vault.Repository;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database seed</c>: fills a member's data directory from a vault, for the agent.</summary>
internal static class DatabaseSeedCommand
{
    // One run of a WAL job at a policy's default interval, and archive_timeout.
    private static readonly TimeSpan WalPatience = TimeSpan.FromMinutes(7);
    private static readonly TimeSpan WalPoll = TimeSpan.FromSeconds(3);

    public static Verb Create()
    {
        var (access, engine, point) = (new VaultAccess(), new EngineOptions(), new TargetOptions());
        var name = new Argument<string>("NAME") { Description = "The database's name in the vault." };
        var target = new Option<string>("--target") { Description = "The empty data directory.", Required = true };
        var user = new Option<string>("--user")
        {
            Description = "The account that owns it and does all work in it.",
            Required = true,
        };
        var replace = new Option<bool>("--replace-source") { Description = "Continue the source's backups." };
        var from = Arguments.Text("--standby-from", "Restore a standby of a primary that has WAL from here on.", "LSN");
        var wait = new Option<bool>("--wait")
        {
            Description = "Wait for the WAL job to store WAL up to that position.",
        };
        var verb = new Verb(
            "seed",
            "Restore a member of a replicated role for the agent. Use 'database create --from-backup' instead.",
            "holdfast database seed orders --target /srv/orders --user postgres --vault /srv/vault"
        )
        {
            name,
            target,
            user,
            replace,
            from,
            wait,
        };
        verb.Hidden = true;
        return access
            .AddTo(point.AddTo(engine.AddProgramsTo(verb)))
            .Does(
                async (run, cancellationToken) =>
                {
                    var wanted = point.Target(run);
                    await using var vault = await access.OpenAsync(run, cancellationToken);
                    ContinueAs(run.Get(user));
                    if (run.Get(from) is { } text)
                        await WaitForWalAsync(run, vault.Repository, wanted, text, cancellationToken);

                    var repository = await vault.LockedAsync(cancellationToken);
                    var (chain, _) = await point.ChainAsync(run, repository, run.Get(name), cancellationToken);
                    var seed = new MemberSeed(
                        new()
                        {
                            Name = run.Get(name),
                            Programs = engine.Programs(run),
                            Time = run.Surroundings.Time,
                        },
                        new()
                        {
                            Vault = repository,
                            Chain = chain,
                            Folder = run.Get(target),
                            Target = wanted,
                            Base = point.Base(run),
                            ReplaceSource = run.Get(replace),
                        }
                    );
                    run.Report.WarnAll(run.Get(from) is null
                            ? await seed.RestorePrimaryAsync(cancellationToken)
                            : await seed.RestoreStandbyAsync(cancellationToken)
                    );
                }
            );

        async Task WaitForWalAsync(
            Invocation run,
            VaultRepository vault,
            RecoveryTarget wanted,
            string text,
            CancellationToken cancellationToken
        )
        {
            if (Lsn.TryParse(text) is not { } position || wanted.Timeline is not { } timeline)
                throw new UsageException("standby-from", "--standby-from needs an LSN and --timeline.", "Set both.");
            var time = run.Surroundings.Time;
            for (var began = time.GetTimestamp(); ; )
            {
                var (chain, _) = await point.ChainAsync(run, vault, run.Get(name), cancellationToken);
                if (MemberSeed.Reaches(chain, timeline, position))
                    return;
                if (!run.Get(wait) || time.GetElapsedTime(began) > WalPatience)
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
}
