using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rewinds;

/// <summary>Reads the facts of a rewind from the cluster and the vault. It changes nothing.</summary>
internal sealed class RewindSurvey(DisasterRecoveryContext context, CancellationToken stop)
{
    private const string TooLate = "database.target-too-late";

    public async Task<RewindFacts> RunAsync(string name, DateTimeOffset target, uint? timeline)
    {
        var layout = await context.FindLocalLayoutAsync(stop)
            ?? throw ScenarioErrors.InvalidOption(
                DatabaseScenario.Name,
                "can be rewound only on a node of its cluster."
            );
        var cluster = context.LocalAgent!;
        var database = RoleDatabase.Find(await RoleDatabase.ListJobsAsync(cluster, stop), name)
            ?? throw RoleDatabase.NotFound(name);
        if (timeline is not null && database.Engine.UsesBinaryLog)
            throw ScenarioErrors.InvalidOption(
                DatabaseScenario.Timeline,
                $"does not apply to {database.Engine.Title}."
            );
        var role = await cluster.CallAsync(RoleApi.Get.At(database.Role), stop);
        var jobs = await cluster.CallAsync(JobApi.List, stop);
        var log = database.Logs.FirstOrDefault(job =>
            DisasterRecoveryContext.Normalize(job.Options.Vault.Location) == context.VaultLocation
        );
        var last = jobs.FirstOrDefault(job => job.Name == log?.Name)?.Last;
        RewindFacts facts = new(
            layout,
            database,
            ClusterRoles.Parse(role.Declaration),
            role.Summary,
            target,
            context.Time.GetUtcNow()
        )
        {
            LogJob = log,
            SavedUntil = last is null
                ? null
                : DatabaseJob.SavedBy(last.State, last.Started, last.Figures, log!.Options.Vault),
            Place = await FindPlaceAsync(cluster, role.Summary, database.Directory),
            Jobs = [.. jobs.Select(job => job.Name)],
        };
        try
        {
            return await ReadVaultAsync(facts, timeline);
        }
        catch (HoldfastException error) when (error.Kind != ErrorKind.Unavailable)
        {
            var choice = error.Code == "database.timelines-diverged" ? error.Hint : "Choose another time.";
            return facts with { Refusal = $"{error.Message} {choice}" };
        }
    }

    private static DateTimeOffset EndOf(DatabaseSnapshot backup) => backup.DataTime ?? backup.Snapshot.Time;

    private async Task<DirectoryPlace?> FindPlaceAsync(IClusterClient cluster, RoleSummary role, string data)
    {
        if (role is not { State: "online", Owner: { } owner })
            return null;
        var probe = DisasterRecoveryApi.Probe.At(owner);
        if ((await cluster.CallAsync(probe, new(data), stop)).Place is { } place)
            return place;
        return (await cluster.CallAsync(probe, new(PathParts.Parent(data)), stop)).Place is { } parent
            ? parent with
            {
                IsMovable = true,
            }
            : null;
    }

    private async Task<RewindFacts> ReadVaultAsync(RewindFacts facts, uint? timeline)
    {
        var (name, time) = (facts.Database.Name, facts.Target);
        var all = DatabaseCatalog.Of(await context.SnapshotsAsync(stop));
        var selector = context.SelectorFor(facts.Cluster);
        var bases = all.Where(one => one.IsBase && one.Facts.Name == name && !selector.IsOfOtherCluster(one.Snapshot))
            .ToList();
        if (bases is not [.., var newest])
            return facts with { Refusal = $"The vault has no base backup of database {name}." };

        // The role's server cannot run on the files of another system, such as those from before a major upgrade.
        bases.RemoveAll(one => one.Facts.Id != newest.Facts.Id);
        facts = facts with { BaseTimes = [.. bases.Select(EndOf)] };
        var usable = bases.FindAll(one => EndOf(one) <= time && selector.Accepts(one.Snapshot));
        if (usable.Count == 0)
            return facts with
            {
                Refusal =
                    $"No base backup of database {name} leads to {Phrases.Instant(time)}. "
                    + $"The oldest one ends at {Phrases.Instant(EndOf(bases[0]))}.",
            };

        var engine = DatabaseEngines.Of(newest.Facts, facts.Database.Bases[0].Options.Programs, context.Time);
        var request = new DatabaseRestoreRequest
        {
            Vault = context.Vault,
            Chain =
            [
                .. DatabaseCatalog
                    .ChainOf(all, name, newest.Facts.Id)
                    .Where(one => !one.IsBase || usable.Contains(one)),
            ],
            Folder = "/nonexistent/data",
            ReplaceSource = true,
            DryRun = true,
        };
        var keys = SnapshotSelector.ForkKeysOf(name, usable[^1].Snapshot.Facts);
        facts = facts with
        {
            Recoveries =
            [
                .. selector.Forks.Of(keys).Select(fork => fork.At).Where(at => at > EndOf(usable[^1])).Order(),
            ],
            Warnings =
            [
                .. selector.SkipWarnings(
                    bases
                        .Select(one => one.Snapshot)
                        .Where(one => one.Time > usable[^1].Snapshot.Time && one.Time <= time),
                    $"database {name}"
                ),
            ],
        };
        try
        {
            return facts with { Restore = await PlanAsync(new RecoveryTarget.Moment(time)) };
        }
        catch (HoldfastException error) when (error.Code is TooLate or "database.target-unsupported")
        {
            var shortfall = error.Code == TooLate ? error.Message : $"The vault has no log of database {name} yet.";
            return facts with { Restore = await PlanAsync(RecoveryTarget.Latest), Shortfall = shortfall };
        }
        catch (HoldfastException error) when (error.Code == "database.log-gap")
        {
            return facts with { Refusal = $"{error.Message} {RewindPlanner.ChoicesAround(facts)}" };
        }

        Task<RestoredDatabase> PlanAsync(RecoveryTarget end) =>
            engine.RestoreAsync(
                request with
                {
                    Target = end with { Timeline = timeline, InServiceAt = timeline is null ? time : null },
                },
                stop
            );
    }
}
