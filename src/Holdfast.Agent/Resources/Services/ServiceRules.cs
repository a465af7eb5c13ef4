using Holdfast.Cluster.Nodes;

namespace Holdfast.Agent.Resources.Services;

/// <summary>Decides whether a role can run a unit. Pure.</summary>
internal static class ServiceRules
{
    private const string UseOwnUnit = "Use a unit whose ExecStart= runs the server itself, with User= for its account.";

    private const string UseQuadlet = "For a container, use Podman Quadlet: see the guide 'Run containers in a role'.";

    private static readonly string[] Shells = ["sh", "bash", "dash", "env"];

    public static bool IsEssential(string name) =>
        name is "holdfast.service" or "holdfast-roles.service" or "dbus.service" or "systemd-journald.service";

    public static string? WhyInvalid(string text) =>
        ServiceUnit.NameOf(text) switch
        {
            null => $"'{text}' is not the name of a service; {AdviceForName(text)}",
            var name when name.EndsWith("@.service", StringComparison.Ordinal) =>
                $"{name} is a template; name an instance of it.",
            var name when IsEssential(name) => $"{name} is required by the node and cannot be part of a role.",
            _ => null,
        };

    /// <summary>The end of a sentence that begins with "systemd"; null if the unit is loaded.</summary>
    public static string? WhyNotLoaded(ServiceUnit unit) =>
        unit.LoadState switch
        {
            "loaded" => null,
            "not-found" => $"cannot find {unit.Id}; install its package.",
            "masked" => $"has {unit.Id} masked; unmask it: systemctl unmask {unit.Id}",
            var state => $"cannot load {unit.Id} ({state}); see why: systemctl status {unit.Id}",
        };

    /// <summary>Why the unit's work runs outside its control group, and what to do; null if nothing says so.</summary>
    public static (string Cause, string Advice)? FindEscape(ServiceFacts facts)
    {
        var unit = facts.Unit;
        var parts = unit.List("ConsistsOf")
            .Where(name => ServiceUnit.NameOf(name) == name)
            .Union(facts.Instances)
            .Order(StringComparer.Ordinal)
            .ToList();
        if (unit["Type"] == "oneshot" && unit.Commands.All(words => Path.GetFileName(words[0]) == "true"))
            return (
                "runs no server itself",
                parts.Count > 0 ? $"Use {string.Join(" or ", parts)} instead." : UseOwnUnit
            );
        if (unit.Commands.Select(LauncherOf).FirstOrDefault(name => name is not null) is { } launcher)
            return ($"uses {launcher} to run its work outside its own control group", $"{UseOwnUnit} {UseQuadlet}");
        return facts.MainProcessIsOutside ? ("has its main process outside its own control group", UseOwnUnit) : null;
    }

    /// <summary>Why a new role cannot run the unit, even after it has been disabled and stopped.</summary>
    public static string? WhyUnsuitable(ServiceFacts facts) =>
        IsEssential(facts.Unit.Id) ? WhyInvalid(facts.Unit.Id)
        : FindEscape(facts) is var (cause, advice)
            ? $"{facts.Unit.Id} {cause}, so Holdfast could neither monitor nor fence it. {advice}"
        : null;

    /// <summary>What is wrong with a unit that a role already has, on one of its possible owners.</summary>
    public static IEnumerable<(string Message, string Hint)> FindProblems(ServiceFacts facts, string node)
    {
        var name = facts.Unit.Id;
        if (facts.Unit.IsActive && !facts.IsGranted)
            yield return (
                $"{name} is running on node {node} outside its role.",
                $"Stop it there: systemctl stop {name}"
            );
        if (facts is { StrayProcess: { } process, IsGranted: false })
            yield return (
                $"The server of {name} is running on node {node} outside systemd and its role.",
                $"Stop it there: kill {process}"
            );
        if (facts.Unit.IsEnabled)
            yield return (
                $"{name} is enabled on node {node}, although only its role may start it.",
                $"Disable it there: systemctl disable {name}"
            );
        foreach (var trigger in facts.Triggers)
        {
            // Stopping a socket would also stop a service that requires it.
            var now = facts.Unit.List("Requires").Contains(trigger) ? "" : "--now ";
            yield return (
                $"{trigger} activates {name} on node {node}, although only its role may start it.",
                $"Disable it there: systemctl disable {now}{trigger}"
            );
        }

        if (FindEscape(facts) is var (cause, advice))
            yield return ($"{name} {cause}, so Holdfast can neither monitor nor fence it.", advice);
    }

    private static string? LauncherOf(string[] words) =>
        Launchers.StaysInside(words)
            ? null
            : (Shells.Contains(Path.GetFileName(words[0])) ? words : words[..1])
                .Select(word => Path.GetFileName(word))
                .FirstOrDefault(name => Launchers.Contains(name));

    private static string AdviceForName(string text) =>
        Path.GetExtension(text) switch
        {
            ".target" => $"add a resource for each of its services: systemctl list-dependencies {text}",
            ".socket" or ".timer" or ".path" => $"name the service that it starts: systemctl show -P Triggers {text}",
            _ => "write it as systemctl shows it, such as nginx or php8.2-fpm.service.",
        };
}
