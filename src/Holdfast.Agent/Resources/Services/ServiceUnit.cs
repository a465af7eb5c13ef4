using System.Text.RegularExpressions;

namespace Holdfast.Agent.Resources.Services;

/// <summary>A unit as <c>systemctl show</c> describes it. The properties have systemd's names and values.</summary>
internal sealed partial class ServiceUnit(string description)
{
    public const string Properties =
        "Id,LoadState,ActiveState,SubState,Result,UnitFileState,Slice,Type,ExecStart,ExecMainStatus,MainPID,"
        + "PIDFile,InvocationID,Job,ConsistsOf,TriggeredBy,Requires,Wants,Before,After,"
        + "FragmentPath,SourcePath,DropInPaths,EnvironmentFiles,User,Group,DynamicUser";

    private readonly ILookup<string, string> _values = description
        .Split('\n')
        .Select(line => line.Split('=', 2))
        .Where(pair => pair.Length == 2)
        .ToLookup(pair => pair[0], pair => pair[1], StringComparer.Ordinal);

    /// <summary>Gets its real name: <c>mariadb.service</c> for the alias <c>mysql.service</c>.</summary>
    public string Id => this["Id"];

    public string LoadState => this["LoadState"];

    public string ActiveState => this["ActiveState"];

    public string ControlGroup => ControlGroupOf(Id, this["Slice"]);

    public bool IsActive => ActiveState is "active" or "reloading" or "refreshing" or "activating";

    /// <summary>
    /// Gets whether <c>systemctl disable</c> has something to undo. It has not for <c>enabled-runtime</c>, which
    /// generators cause, as for every PostgreSQL instance on Debian.
    /// </summary>
    public bool IsEnabled => this["UnitFileState"] == "enabled";

    /// <summary>Gets whether it was stopped, rather than crashed. Java exits with 143 after SIGTERM.</summary>
    public bool WasStopped =>
        !IsActive && (this["Result"] is "success" or "timeout" || this["ExecMainStatus"] == "143");

    public bool HasJob => this["Job"] is not ("" or "0");

    /// <summary>Gets the words of each <c>ExecStart=</c> line. systemd does not show their quoting.</summary>
    public IEnumerable<string[]> Commands =>
        _values["ExecStart"].Select(line => Arguments().Match(line).Groups[1].Value.Split(' '));

    /// <summary>Gets the files of <c>EnvironmentFile=</c>.</summary>
    public IEnumerable<string> EnvironmentFiles =>
        _values["EnvironmentFiles"].Select(line => line.Split(" (ignore_errors=")[0]);

    public string this[string property] => _values[property].FirstOrDefault("");

    /// <summary>The full name, or null if it is not a service's. It is safe in paths and unit files.</summary>
    public static string? NameOf(string text) =>
        !Form().IsMatch(text) ? null
        : text.EndsWith(".service", StringComparison.Ordinal) ? text
        : text.Split('@')[0].Contains('.', StringComparison.Ordinal) ? null
        : text + ".service";

    /// <summary>Its control group below the root: a slice <c>a-b.slice</c> lies in <c>a.slice</c>.</summary>
    public static string ControlGroupOf(string name, string slice)
    {
        var parts = slice is "" or "-.slice" ? [] : slice[..^".slice".Length].Split('-');
        var folders = parts.Select((_, index) => $"/{string.Join('-', parts[..(index + 1)])}.slice");
        return $"{string.Concat(folders)}/{name}";
    }

    public string[] List(string property) => this[property].Split(' ', StringSplitOptions.RemoveEmptyEntries);

    [GeneratedRegex(@"^[A-Za-z0-9:_.@-]{1,200}\z", RegexOptions.CultureInvariant)]
    private static partial Regex Form();

    [GeneratedRegex(@"argv\[\]=(.*) ; ignore_errors=", RegexOptions.CultureInvariant)]
    private static partial Regex Arguments();
}
