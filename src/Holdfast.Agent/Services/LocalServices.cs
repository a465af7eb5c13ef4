using System.Net;
using System.Text.RegularExpressions;
using Holdfast.Agent.Events;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Services;
using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Services;

/// <summary>Inspects and disables this node's services that belong to no role yet.</summary>
internal sealed partial class LocalServices(NodeName node, TimeProvider time, EventJournal journal)
{
    private static readonly TimeSpan ListLimit = TimeSpan.FromSeconds(10);

    public async Task<PeerService> InspectAsync(string service, CancellationToken cancellationToken)
    {
        if (ServiceRules.WhyInvalid(service) is { } invalid)
            throw Unsuitable(invalid);
        var (facts, problem) = await ServiceResourceType.LoadAsync(
            ServiceUnit.NameOf(service)!,
            node,
            cancellationToken
        );
        if (facts is null || (problem = ServiceRules.WhyUnsuitable(facts)) is not null)
            throw Unsuitable(problem!);

        var unit = facts.Unit;
        if (facts.IsGranted)
            throw Unsuitable($"another role runs {unit.Id} on node {node}; remove it from that role first.");
        var isInUse = unit.IsActive || unit.IsEnabled || facts.Triggers.Length > 0;
        return new(
            unit.Id,
            isInUse ? [.. facts.Triggers, unit.Id] : [],
            await FindListenersAsync(unit, cancellationToken)
        );
    }

    /// <summary>Returns the service as it was before.</summary>
    public async Task<PeerService> DisableAsync(string service, CancellationToken cancellationToken)
    {
        var found = await InspectAsync(service, cancellationToken);
        if (found.ToDisable.Count == 0)
            return found;
        try
        {
            var systemd = new Systemd(time);
            var units = await systemd.ShowAsync([.. found.ToDisable], cancellationToken);
            DisabledUnits.Add(found.Unit, [.. units.Where(unit => unit.IsEnabled).Select(unit => unit.Id)]);
            await systemd.RunAsync(["disable", "--now", "--", .. found.ToDisable], cancellationToken);
        }
        catch (IOException error)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "service.not-disabled",
                $"{found.Unit} could not be disabled on node {node}: {error.Message}",
                $"See 'journalctl -u {found.Unit}' there.",
                error
            );
        }

        journal.Add("service.disabled", $"Stopped and disabled {string.Join(", ", found.ToDisable)} on node {node}.");
        return found;
    }

    private static HoldfastException Unsuitable(string cause) =>
        new(ErrorKind.Invalid, "service.unsuitable", $"A role cannot run this service: {cause}");

    private async Task<string[]> FindListenersAsync(ServiceUnit unit, CancellationToken cancellationToken)
    {
        string[] options = ["--no-header", "--listening", "--tcp", "--numeric", "--processes"];
        var sockets = unit.IsActive ? await Tool.RunAsync("ss", options, ListLimit, time, cancellationToken) : null;
        return
        [
            .. from socket in Listener().Matches(sockets?.Output ?? "")
            where socket.Groups["pid"].Captures.Any(pid => Systemd.Contains(unit, pid.Value) == true)
            let address = socket.Groups["address"].Value.Replace("*", "0.0.0.0", StringComparison.Ordinal)
            where IPEndPoint.TryParse(address, out _)
            select address,
        ];
    }

    [GeneratedRegex(@"^LISTEN +\d+ +\d+ +(?<address>\S+) (?:.*?pid=(?<pid>\d+))+", RegexOptions.Multiline)]
    private static partial Regex Listener();
}
