using System.Globalization;
using Holdfast.Agent.Resources.Services;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Resources.Processes;

/// <summary>Tells which leash unit or systemd unit a process belongs to.</summary>
internal static class ProcessOwners
{
    private const string UnitVariable = "HOLDFAST_UNIT=";

    /// <param name="cgroups">The content of <c>/proc/PID/cgroup</c>.</param>
    public static bool IsInService(string cgroups, IReadOnlyList<string> units) =>
        GroupsIn(cgroups).Any(units.Contains);

    public static bool BelongsTo(int id, IReadOnlyList<string> units) =>
        IsInService(ProcessFiles.Read($"{id}", "cgroup"), units) || LeashUnitsOf(id).Any(units.Contains);

    /// <summary>Whether a process is Holdfast's own or any role's, so that its stop is somebody else's job.</summary>
    public static bool IsManaged(int id) =>
        id == ParentOf(Environment.ProcessId)
        || ProcessFiles.NameOf(id) == "holdfast-leash"
        || WithAncestors(id).Contains(Environment.ProcessId)
        || LeashUnitsOf(id).Any()
        || GroupsIn(ProcessFiles.Read($"{id}", "cgroup"))
            .Any(group => group.EndsWith(".service", StringComparison.Ordinal) && ServiceGates.IsGranted(group));

    private static string[] GroupsIn(string cgroups) => cgroups.Split('/', '\n');

    // Ancestors count, because a server such as PostgreSQL overwrites its environment with its title.
    private static IEnumerable<string> LeashUnitsOf(int id) =>
        from process in WithAncestors(id)
        from variable in ProcessFiles.Read($"{process}", "environ").Split('\0')
        where variable.StartsWith(UnitVariable, StringComparison.Ordinal)
        select variable[UnitVariable.Length..];

    private static IEnumerable<int> WithAncestors(int id)
    {
        for (; id > 0; id = ParentOf(id))
            yield return id;
    }

    // The format is "PID (NAME) STATE PPID ...", and NAME may contain anything.
    private static int ParentOf(int id) =>
        ProcessFiles.Read($"{id}", "stat").Split(')')[^1].Split(' ') is [_, _, var parent, ..]
            ? int.Parse(parent, CultureInfo.InvariantCulture)
            : 0;
}
