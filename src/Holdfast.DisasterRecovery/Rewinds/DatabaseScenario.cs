using System.Globalization;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rewinds;

/// <summary><c>holdfast recover database</c>, which <c>database rewind</c> runs for a standalone server.</summary>
internal sealed class DatabaseScenario : IDisasterScenario
{
    public const string Name = "database";
    public const string Timeline = "timeline";

    public static ScenarioOption AcceptStatements { get; } =
        new(
            "accept-statements",
            "Accept statements",
            "Replay MariaDB's or MySQL's log although statements changed rows, whose result can differ.",
            null
        );

    public ScenarioInfo Info { get; } =
        new(
            Name,
            "A database must return to an earlier time",
            "Rewind a role's MariaDB, MySQL or standalone PostgreSQL in place. The present data directory is kept.",
            [
                new(Name, "Database", "The role, or its database's name in the vault.", "NAME") { Required = true },
                new(
                    AsOfOption.Name,
                    "Target time",
                    "The time to return to, such as 2026-11-21T13:05:00Z. Without a zone, it is the node's local time.",
                    "TIME"
                )
                {
                    Required = true,
                },
                new(
                    Timeline,
                    "Timeline",
                    "PostgreSQL's timeline. The default is the one in service at that time.",
                    "N"
                ),
                AcceptStatements,
            ]
        );

    public IReadOnlyList<string> Examples { get; } =
    ["holdfast recover database shop 2026-11-21T13:05:00Z --vault /srv/vault --dry-run"];

    public async Task<RecoveryPlan> PlanAsync(
        DisasterRecoveryContext context,
        IReadOnlyDictionary<string, string> options,
        CancellationToken cancellationToken
    )
    {
        uint? timeline = options.GetValueOrDefault(Timeline) switch
        {
            null => null,
            var text when uint.TryParse(text, CultureInfo.InvariantCulture, out var number) && number > 0 => number,
            var text => throw ScenarioErrors.InvalidOption(Timeline, $"is '{text}'; it must be a number from 1."),
        };
        var survey = new RewindSurvey(context, cancellationToken);
        var facts = await survey.RunAsync(options[Name], context.AsOf!.Value, timeline);
        return RewindPlanner.Plan(facts with { AcceptsStatements = options.ContainsKey(AcceptStatements.Name) });
    }

    public IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan) => new RewindSteps(plan).All();

    public Task<string> CancelAsync(
        DisasterRecoveryContext context,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    ) => new RewindSteps(plan).CancelAsync(context, cancellationToken);

    public IEnumerable<string> RunbookSection(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault
    ) =>
        [
            "The cluster must have quorum. The role keeps its present data directory, and stops only for the switch.",
            "",
            "1. On a node, run `holdfast database rewind ROLE --target-time TIME --dry-run`, and read the plan.",
            "2. Run it without `--dry-run`, and confirm. If it is interrupted, run it again.",
            "3. Check the data. If the time was wrong, rewind again to an earlier or a later one.",
        ];
}
