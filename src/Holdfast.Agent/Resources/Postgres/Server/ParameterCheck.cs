using System.Text.Json;
using System.Text.RegularExpressions;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>
/// Selects the user's parameters that may reach the server. One unknown name makes PostgreSQL ignore a whole reload,
/// including the managed settings, and one bad value keeps it from starting.
/// </summary>
internal sealed partial class ParameterCheck(
    PostgresServerOptions options,
    RuntimeFiles files,
    SavedState saved,
    ServerUnit unit
)
{
    private const string Candidate = "candidate.conf";

    private Dictionary<string, string>? _declared;
    private Dictionary<string, string> _accepted = [];
    private List<string> _problems = [];
    private string? _startTag;

    /// <summary>The parameters to write. A rejected one keeps its last accepted value.</summary>
    public async Task<IReadOnlyDictionary<string, string>> AcceptAsync(
        IReadOnlyDictionary<string, string> declared,
        Func<Task<string>> bin,
        List<string> problems,
        CancellationToken cancellationToken
    )
    {
        if (_declared is null || !Same(_declared, declared))
        {
            var previous = Load(SavedState.AcceptedParameters) ?? [];
            var accepted = declared.ToDictionary();
            var rejected = Same(previous, declared) ? [] : await RejectAsync(accepted, await bin(), cancellationToken);
            foreach (var name in rejected.Keys)
            {
                if (previous.TryGetValue(name, out var value))
                    accepted[name] = value;
                else
                    accepted.Remove(name);
            }

            saved.Write(SavedState.AcceptedParameters, JsonSerializer.Serialize(accepted));
            _problems =
            [
                .. rejected.Select(pair =>
                    $"The parameter {pair.Key} was not applied: {pair.Value.TrimEnd('.')}. "
                    + $"Change it, or fix the cause and run: holdfast database restart {options.Role}"
                ),
            ];
            (_declared, _accepted) = (declared.ToDictionary(), accepted);
        }

        problems.AddRange(_problems);
        return _accepted;
    }

    /// <summary>Records that the server has started with the accepted parameters.</summary>
    public void ConfirmStart() => saved.Write(SavedState.StartedParameters, JsonSerializer.Serialize(_accepted));

    /// <summary>
    /// Returns to the parameters of the last successful start, until the declared ones change or a restart is
    /// requested. Some values, such as a missing library, fail only at a start. If those fail too, the parameters were
    /// not the cause. A member that has never started has nothing to return to.
    /// </summary>
    public void StartFailed(string cause)
    {
        if (Load(SavedState.StartedParameters) is not { } started || Same(started, _accepted))
        {
            Retry();
            return;
        }

        _accepted = started;
        _problems =
        [
            .. _problems,
            $"The changed parameters were not applied, because the server did not start: {cause.TrimEnd('.')}. "
                + $"Take the change back, or fix the cause and run: holdfast database restart {options.Role}",
        ];
    }

    /// <summary>Tries the declared parameters again if a restart was requested since the last start.</summary>
    public void BeforeStart(string tag)
    {
        if (tag != _startTag)
            Retry();
        _startTag = tag;
    }

    /// <summary>Tries the declared parameters again.</summary>
    public void Retry() => _declared = null;

    private static bool Same(Dictionary<string, string> left, IReadOnlyDictionary<string, string> right) =>
        left.Count == right.Count && left.All(pair => right.GetValueOrDefault(pair.Key) == pair.Value);

    private Dictionary<string, string>? Load(string file) =>
        saved.Read(file) is { } json ? JsonSerializer.Deserialize<Dictionary<string, string>>(json) : null;

    private async Task<Dictionary<string, string>> RejectAsync(
        Dictionary<string, string> parameters,
        string bin,
        CancellationToken cancellationToken
    )
    {
        var rejected = parameters
            .Where(pair =>
                !Name().IsMatch(pair.Key) || ServerSettings.Forbidden.Contains(pair.Key) || pair.Value.Contains('\0')
            )
            .ToDictionary(pair => pair.Key, _ => "it cannot be set on a member.");
        var rest = parameters.Where(pair => !rejected.ContainsKey(pair.Key)).ToArray();
        try
        {
            if (rest.Length == 0 || await ProblemAsync(rest) is null)
                return rejected;
            foreach (var parameter in rest)
            {
                if (await ProblemAsync([parameter]) is { } problem)
                    rejected[parameter.Key] = problem;
            }

            return rejected;
        }
        finally
        {
            await unit.EndControlAsync();
        }

        async Task<string?> ProblemAsync(KeyValuePair<string, string>[] tried)
        {
            files.Write(
                Candidate,
                string.Concat(tried.Select(pair => ServerSettings.Line(pair.Key, pair.Value) + "\n"))
            );
            string[] command =
            [
                $"{bin}/postgres",
                "-C",
                "port",
                "-D",
                options.DataDirectory,
                $"--config-file={files.PathOf(Candidate)}",
            ];
            var result = await unit.ControlAsync(command, cancellationToken);
            return result.ExitCode == 0 ? null : ServerLog.Message(result.Output.Split('\n')[0]);
        }
    }

    [GeneratedRegex(@"^(?!include(_dir|_if_exists)?\z)[a-z_][a-z0-9_]*(\.[a-z_][a-z0-9_]*)?\z")]
    private static partial Regex Name();
}
