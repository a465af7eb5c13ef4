using Holdfast.Agent.Events;
using Holdfast.Agent.Resources.Services;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Services;

/// <summary>Keeps the units of all roles that this node may own gated, and reports what is wrong with them.</summary>
internal sealed class ServiceMonitor(
    NodeName node,
    ServiceReporter reporter,
    ClusterFeed feed,
    TimeProvider time,
    EventJournal journal
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SurveyInterval = TimeSpan.FromSeconds(30);

    private readonly Systemd _systemd = new(time);
    private (NodeServices Result, long At, List<RoleSpec> Roles)? _survey;
    private List<ServiceProblem> _lastFound = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var gates = new GateKeeper(_systemd, journal);
        while (feed.Current is null)
            await feed.WaitForNewsAsync(null, cancellationToken);
        while (true)
        {
            // Listed before the view is read, so that the gate of a role that has just started is not taken for stale.
            var gated = ServiceGates.ListUnits();
            var state = feed.Current!;
            var declared = DeclaredUnits(state.View);
            var isSettled = await ReconcileAsync(gates, gated, state.View, cancellationToken);

            var (since, pause) = (time.GetTimestamp(), isSettled ? Interval : RetryInterval);
            while (
                pause - time.GetElapsedTime(since) is { Ticks: > 0 } rest
                && declared.SequenceEqual(DeclaredUnits(state.View))
            )
            {
                await feed.WaitForNewsAsync(state, rest, cancellationToken);
                cancellationToken.ThrowIfCancellationRequested();
                state = feed.Current!;
            }
        }
    }

    private List<(string Role, string Unit)> DeclaredUnits(ClusterView view) =>
        [
            .. from role in view.Roles.Values
            from resource in role.Value.Resources
            let unit = ServiceResourceType.UnitOf(resource)
            where unit is not null && view.MayOwn(role.Value, node)
            select (role.Value.Name.Value, unit),
        ];

    private async Task<bool> ReconcileAsync(
        GateKeeper gates,
        string[] gated,
        ClusterView view,
        CancellationToken cancellationToken
    )
    {
        var declared = DeclaredUnits(view);
        var units = await _systemd.ShowAsync([.. declared.Select(one => one.Unit)], cancellationToken);
        var errors = await gates.InstallAsync(units, cancellationToken);
        List<ServiceProblem> found = [];
        foreach (var ((role, _), unit) in declared.Zip(units))
        {
            var facts = await ServiceFacts.ReadAsync(_systemd, unit, cancellationToken);
            foreach (var (message, hint) in ServiceRules.FindProblems(facts, node.Value))
                found.Add(new(role, message, hint));
            if (errors.TryGetValue(unit.Id, out var error))
                found.Add(
                    new(
                        role,
                        $"{unit.Id} can be started outside its role on node {node}: {error.TrimEnd('.')}.",
                        "Make /etc/systemd/system writable there."
                    )
                );
        }

        var survey = await SurveyAsync(view, cancellationToken);
        found.AddRange(survey.Problems);

        // A unit that is being stopped is briefly active without its grant, so a change has to be seen twice.
        var isConfirmed = found.SequenceEqual(_lastFound);
        _lastFound = found;
        if (isConfirmed)
            await reporter.PublishServicesAsync(new([.. found]) { Setups = survey.Setups }, cancellationToken);

        // A role or node that cannot be read may still need its gates.
        var isViewComplete = view.Unreadable.Values.All(record => record is { Role: null, Node: null });
        string[] stale = isViewComplete ? [.. gated.Except(units.Select(unit => unit.Id))] : [];
        var inUse = view.Roles.Values.SelectMany(role => role.Value.Resources).Select(ServiceResourceType.UnitOf);
        return await gates.RemoveAsync(stale, [.. inUse.OfType<string>()], cancellationToken) && isConfirmed;
    }

    private async Task<NodeServices> SurveyAsync(ClusterView view, CancellationToken cancellationToken)
    {
        var roles = view.Roles.Values.Select(role => role.Value).Where(role => view.MayOwn(role, node)).ToList();
        if (
            _survey is var (result, at, known)
            && time.GetElapsedTime(at) < SurveyInterval
            && known.SequenceEqual(roles)
        )
            return result;
        _survey = (await new ServiceSurvey(node, time).ReadAsync(roles, cancellationToken), time.GetTimestamp(), roles);
        return _survey.Value.Result;
    }
}
