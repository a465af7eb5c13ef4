using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary><c>holdfast database upgrade</c></summary>
internal static class UpgradeDatabaseCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Limit = TimeSpan.FromDays(1);

    public static Verb Create()
    {
        var (name, yes) = (SettingsOptions.Name(), Confirmation.Option());
        var bin = Arguments.Text("--bin", "The directory of the new version's programs, on every member.", "DIR");
        var dryRun = new Option<bool>("--dry-run") { Description = "Only run the checks. The database keeps serving." };
        var rollback = new Option<bool>("--rollback")
        {
            Description = "Return the stopped database to its state before the upgrade. Later commits are lost.",
        };
        return new Verb(
            "upgrade",
            "Upgrade a replicated database to a new major version of PostgreSQL.",
            "holdfast database upgrade orders --bin /usr/lib/postgresql/17/bin --dry-run",
            "holdfast database upgrade orders --bin /usr/lib/postgresql/17/bin",
            "holdfast database upgrade orders --rollback"
        )
        {
            name,
            bin,
            dryRun,
            rollback,
            yes,
        }
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var database = run.Get(name);
                    if (run.Get(rollback) == run.Has(bin))
                        throw new UsageException("options-conflict", "Use either --bin or --rollback.");
                    if (run.Get(rollback))
                    {
                        if (run.IsDryRun)
                        {
                            DryRun.Show(
                                run,
                                await DatabasePreviews.RollBackAsync(run.Agent, database, cancellationToken)
                            );
                            return;
                        }

                        Confirmation.Ask(
                            run,
                            yes,
                            $"Roll database {database} back, without the commits since its upgrade?"
                        );
                        run.Report.Done(
                            await run.Agent.CallAsync(ReplicatedDatabaseApi.RollBack.At(database), cancellationToken)
                        );
                        return;
                    }

                    if (!run.Get(dryRun))
                        Confirmation.Ask(
                            run,
                            yes,
                            $"Database {database} is unavailable while its data is copied. Upgrade it?"
                        );
                    await UpgradeAsync(run, database, new(run.Get(bin)!, run.Get(dryRun)), cancellationToken);
                }
            );
    }

    private static async Task UpgradeAsync(
        Invocation run,
        string name,
        DatabaseUpgradeRequest request,
        CancellationToken cancellationToken
    )
    {
        var begun = await run.Agent.CallAsync(ReplicatedDatabaseApi.Upgrade.At(name), request, cancellationToken);
        var upgrade = await FollowAsync(run, name, begun, cancellationToken);
        if (upgrade.Phase == MajorUpgradePhase.Failed)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.upgrade-failed",
                $"Database {name} stays on PostgreSQL {upgrade.From}. {upgrade.Error}"
            );
        }

        if (!request.DryRun)
            await DatabaseWait.UntilHealthyAsync(run, name, "upgraded", Limit, cancellationToken);
        run.Report.Result(upgrade, _ =>
        {
            if (request.DryRun)
            {
                run.Report.Line(
                    $"Database {name} can be upgraded from PostgreSQL {upgrade.From} to {upgrade.To}. Nothing was changed."
                );
                return;
            }

            run.Report.Line($"Database {name} runs PostgreSQL {upgrade.To} on all members.");
            run.Report.Line("It needs a new base backup. If it has base backup jobs, they were started.");
            run.Report.Line($"If you declare it in a file, set 'bin: {upgrade.Bin}' there.");
            run.Report.Line("Next, run 'vacuumdb --all --analyze-in-stages', and update your extensions.");
            run.Report.Line($"Each member keeps its old copy; see 'holdfast database status {name}'.");
        });
    }

    private static async Task<MajorUpgrade> FollowAsync(
        Invocation run,
        string name,
        MajorUpgrade upgrade,
        CancellationToken cancellationToken
    )
    {
        await ProgressView.RunAsync(run.Report, $"Checking database {name} for PostgreSQL {upgrade.To}…", async say =>
        {
            while (upgrade.IsRunning())
            {
                await Task.Delay(PollInterval, run.Surroundings.Time, cancellationToken);
                var now = (await run.Agent.CallAsync(ReplicatedDatabaseApi.Get.At(name), cancellationToken)).Upgrade;
                if (now?.Id != upgrade.Id)
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "database.upgrade-running",
                        $"Another request replaced this one for database {name}."
                    );
                if (now.Phase == MajorUpgradePhase.Upgrading && upgrade.Phase != now.Phase)
                    say("The checks have passed. Stopping the primary and running pg_upgrade.");
                upgrade = now;
            }
        });
        return upgrade;
    }
}
