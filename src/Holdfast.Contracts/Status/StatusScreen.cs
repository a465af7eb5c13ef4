using Holdfast.Contracts.Client;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Contracts.Status;

/// <summary>Reads a <see cref="StatusSummary"/> through an agent, and lays it out for one screen.</summary>
public static class StatusScreen
{
    private const int MostNeeds = 5;

    /// <summary>Only the agent must answer, because this is asked during outages.</summary>
    public static async Task<StatusSummary> ReadAsync(NodeApiClient agent, CancellationToken cancellationToken)
    {
        var cluster = await agent.CallAsync(ClusterApi.Get, cancellationToken);
        List<Need> errors = [];
        var overview = await TryAsync(StatusApi.GetOverview);
        return StatusRules.Of(
            cluster,
            overview,
            await TryAsync(ReplicatedDatabaseApi.List),
            await TryAsync(SyncApi.List),
            errors
        );

        async Task<T?> TryAsync<T>(Contract<T> call)
            where T : class
        {
            try
            {
                return await agent.CallAsync(call, cancellationToken);
            }
            catch (HoldfastException error)
            {
                errors.Add(new("critical", $"This status is incomplete. {error.Message}", error.Hint, null));
                return null;
            }
        }
    }

    public static IEnumerable<string> Lines(StatusSummary status)
    {
        // An alert opens only after a delay, so an empty list alone is no all-clear.
        var isWell = status is { Running.Verdict: StatusRules.Yes, Protected.Verdict: StatusRules.Yes };
        var needs =
            status.Needs.Count > 0 ? Plural.Of(status.Needs.Count, "issue")
            : isWell ? "nothing"
            : "no open alert";
        var shown = status.Needs.Count > MostNeeds ? MostNeeds - 1 : MostNeeds;
        List<string> lines =
        [
            .. Section("Is everything running?", status.Running),
            .. Section("Is everything protected?", status.Protected),
            $"What needs me? {needs}",
            .. status.Needs.Take(shown).Select(need => $"  {need.Severity, -10} {need.Sentence}"),
        ];
        if (status.Needs.Count > MostNeeds)
            lines.Add($"  and {status.Needs.Count - shown} more");
        if (!isWell || status.Needs.Count > 0)
            lines.AddRange("", "For details, run 'holdfast alert list', 'coverage' or 'cluster status'.");
        return lines.Select(ControlCharacters.EscapeLine);
    }

    private static IEnumerable<string> Section(string question, StatusAnswer answer) =>
        [$"{question} {answer.Verdict}", .. answer.Checks.Select(check => $"  {check.Title, -10} {check.Text}"), ""];
}
