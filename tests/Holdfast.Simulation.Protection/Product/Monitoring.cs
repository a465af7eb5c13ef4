using System.Collections.Immutable;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Configuration;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;
using Holdfast.Management.Compliance;
using Holdfast.Management.Coverage;
using Holdfast.Management.Policies;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Stands for the watches of coverage, compliance and alerts, and for the status of policies.</summary>
internal sealed class Monitoring(Site site)
{
    private static readonly AlertSettings Settings = new(
        DefaultAlertRules.All.RemoveAll(rule =>
            rule.Trigger is not (AlertTrigger.RpoBroken or AlertTrigger.CoverageGap)
        ),
        [DefaultAlertRules.Channel],
        []
    );

    private readonly World _world = site.World;
    private readonly Catalog _catalog = new(site.World, site.Presence);
    private DateTimeOffset _listed;
    private AlertState _alerts = AlertState.Empty;
    private (
        ClusterTopology Topology,
        List<VaultJobFacts> Jobs,
        List<(Policy Policy, CompiledPolicy Compiled)> Policies
    )? _declared;

    public bool HasRecentListings => _world.Now - _listed < TimeSpan.FromHours(1);

    public void NoteChange() => _declared = null;

    public Views Evaluate(bool listsVaults)
    {
        _listed = listsVaults ? _world.Now : _listed;
        var (topology, declaredJobs, policies) = _declared ??= ReadDeclarations();
        var jobs = declaredJobs.ConvertAll(WithRuns);
        var listings = VaultSource
            .Of(site.Service.Vaults, jobs)
            .Select(one => _catalog.Read(one, listsVaults))
            .ToList();
        var coverage = CoverageRules.Evaluate(
            new(
                topology,
                jobs,
                listings.ConvertAll(one => one.State),
                [.. listings.SelectMany(one => one.Series)],
                _world.Now
            )
            {
                Policies = site.Service.Policies,
                PolicyItems = [.. policies.SelectMany(one => one.Compiled.Things, (one, item) => (one.Policy, item))],
            }
        );
        var infos = jobs.ToDictionary(job => job.Name, job => job.Info!);
        List<ThingCompliance> items =
        [
            .. from one in policies
            from item in one.Compiled.Things
            let facts = CopyVerdicts.WithListings(FactsOf(one.Policy, one.Compiled, item, infos), coverage)
            select ComplianceReport.WithUnreachable(
                ComplianceReport.Of(WithMistake(facts), _world.Now),
                Unreachable(one.Policy)
            ),
        ];
        var statuses = policies.ConvertAll(one =>
        {
            var own = jobs.Where(job => job.Policy == one.Policy.Name).Select(job => job.Info!);
            var status = PolicyStatusRules.Of(one.Policy, Unreachable(one.Policy), own, one.Compiled.Problems);
            status = PolicyCoverage.Annotate(status, one.Policy, coverage.Report, items);
            return PolicyStatusRules.WithUnconfirmed(status, site.Service.Differences[one.Policy.Name]);
        });
        var closed = UpdateAlerts(coverage, items);
        var listed = listings.Where(one => one.State.Listed == _world.Now).Select(one => one.State.Location);
        return new([.. listed], coverage, items, statuses, _alerts, closed);
    }

    private (ClusterTopology, List<VaultJobFacts>, List<(Policy, CompiledPolicy)>) ReadDeclarations()
    {
        var topology = Topologies.Of(_world, site.Cluster);
        return (
            topology,
            [.. VaultJobFacts.Of(topology)],
            [.. site.Service.Policies.Select(policy => (policy, site.Service.Compile(policy)))]
        );
    }

    private List<(string, string)> Unreachable(Policy policy) =>
        [
            .. policy
                .Vaults.Where(name => _world.Registered[name].AwayUntil > _world.Now)
                .Select(name => (name, "It is away.")),
        ];

    private VaultJobFacts WithRuns(VaultJobFacts facts)
    {
        var (job, runs) = (site.Cluster.Jobs.First(one => one.Name == facts.Name), site.Cluster.RunsOf(facts.Name));
        var status =
            !job.IsEnabled ? JobStatus.Disabled
            : site.Cluster.IsPaused(job) ? JobStatus.Paused
            : JobStatus.Scheduled;
        var next = facts.Spec!.NextDue(_world.Now, _world.Now, CalendarBook.Empty);
        var check = runs.FirstOrDefault(run => run.Figures.ContainsKey(CheckJob.ErrorsFigure));
        return facts with
        {
            Info = new(
                job.Name,
                job.Resource.Text("run")!,
                "",
                JobState.Waiting,
                "",
                _world.Node,
                next,
                runs.FirstOrDefault(),
                null,
                Status: status
            ),
            WalSaved = facts.LogOf is not null ? runs.Max(facts.SavedBy) : null,
            FailedCheck = check?.Figures[CheckJob.ErrorsFigure] > 0 ? check : null,
        };
    }

    private ThingFacts FactsOf(
        Policy policy,
        CompiledPolicy compiled,
        ProtectedThing item,
        Dictionary<string, JobInfo> jobs
    )
    {
        return new()
        {
            Policy = policy,
            Thing = item,
            Copies = [.. policy.Vaults.Select(CopyIn)],
        };

        VaultCopy CopyIn(string vault)
        {
            var own = compiled.Jobs.Where(job => job.Thing == item.JobKey && job.Vault == vault).ToList();
            var backup = own.Single(job => job.Purpose == "backup").Name;
            var runs = site.Cluster.RunsOf(backup);
            var copy = new VaultCopy(
                vault,
                backup,
                [.. SnapshotsOf(runs)],
                [.. runs.Select(ClusterState.RowOf)],
                jobs[backup].Next,
                null,
                false
            );
            return own.Find(job => job.Purpose == "log") is { } log && !copy.Snapshots.IsEmpty
                ? copy with
                {
                    Snapshots = [.. copy.Snapshots, .. SnapshotsOf(site.Cluster.RunsOf(log.Name))],
                    NextDue = jobs[log.Name].Next,
                }
                : copy;
        }
    }

    private static IEnumerable<TakenSnapshot> SnapshotsOf(ImmutableArray<RunInfo> runs) =>
        from run in runs
        where run.State == JobState.Completed
        select new TakenSnapshot(
            DatabaseJob.DataTimeOf(run.Started!.Value, run.Figures),
            run.Ended!.Value,
            null,
            run.Status == RunStatus.Incomplete
        );

    private ThingFacts WithMistake(ThingFacts facts) =>
        site.Mistake != Mistake.VerdictTrustsRuns
            ? facts
            : facts with
            {
                Copies =
                [
                    .. from copy in facts.Copies
                    let lastRun = copy.Snapshots.Where(one => !one.IsIncomplete).Max(one => (DateTimeOffset?)one.Taken)
                    select copy with
                    {
                        Listing = copy.Listing! with { Point = copy.Listing.Point ?? lastRun },
                    },
                ],
            };

    private List<AlertMessage> UpdateAlerts(CoverageResult coverage, List<ThingCompliance> items)
    {
        var open = _alerts.Alerts.Values.Where(alert => alert.Holds).Select(alert => alert.Signal.Subject).ToHashSet();
        var gaps = CoverageSignals.Of(coverage.Report, open, hasOwnTrigger: true);
        var broken = ComplianceSignals.Of(items, new HashSet<string>(), _alerts.Alerts.Values, _ => [], _world.Now);
        return
        [
            .. Tell(
                new(CoverageSignals.Source, gaps)
                {
                    OutcomeOf = signal => CoverageSignals.OutcomeOf(signal, coverage.Report, coverage.AcceptedLosses),
                }
            ),
            .. Tell(
                new(ComplianceSignals.Source, broken)
                {
                    OutcomeOf = signal => ComplianceSignals.OutcomeOf(signal, items),
                }
            ),
        ];
    }

    private List<AlertMessage> Tell(AlertInput.Observed observed)
    {
        // A flapping alert closes by time alone. The service observes its condition every few seconds until then.
        var holding = _alerts.Alerts.Values.Where(alert => alert.Holds).Select(alert => alert.Id).ToHashSet();
        var state = AlertEngine.Step(_alerts, observed, Settings, _world.Now).State;
        _alerts = state with { Outbox = [] };
        return
        [
            .. state
                .Outbox.Select(one => one.Message)
                .Where(one => one.Kind == "closed" && holding.Contains(one.Alert)),
        ];
    }
}
