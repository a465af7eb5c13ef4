using System.CommandLine;
using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DisasterRecovery;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Rewinds;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database rewind</c> for a standalone database. It runs a recovery scenario.</summary>
internal static class StandaloneRewind
{
    /// <returns>Null for a replicated role.</returns>
    public static async Task<RoleDatabase?> FindAsync(Invocation run, string name, CancellationToken stop)
    {
        var role = (await run.Agent.CallAsync(RoleApi.List, stop)).FirstOrDefault(one => one.Name == name);
        if (role?.Resources.Any(resource => resource.Type == "postgresql") == true)
            return null;
        return RoleDatabase.Find(await RoleDatabase.ListJobsAsync(run.Agent, stop), name)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "database.not-found",
                $"{name} is no replicated database, and no job backs up a database of that name or role.",
                "See 'holdfast database status' and 'holdfast job list'."
            );
    }

    public static Task RunAsync(
        Invocation run,
        RoleDatabase database,
        DatabaseRewindRequest request,
        bool acceptsStatements,
        Option<bool> yes,
        CancellationToken stop
    )
    {
        if (request is not { TargetTime: { } time, TargetLsn: null, TargetXid: null })
            throw new HoldfastException(
                ErrorKind.Invalid,
                "database.target-unsupported",
                $"Database {database.Name} is not replicated, so it can be rewound only to a time.",
                "Use --target-time, or 'holdfast database restore' for another target."
            );

        var log = database.Logs.FirstOrDefault(job => request.Job is null || job.Name == request.Job)
            ?? throw new HoldfastException(
                ErrorKind.Conflict,
                "database.no-wal-job",
                $"No {$"job {request.Job}".TrimEnd()} backs up the log of database {database.Name}.",
                "Without its log, restore a base backup with 'holdfast database restore'."
            );
        Dictionary<string, string> options = new()
        {
            [DatabaseScenario.Name] = database.Name,
            [AsOfOption.Name] = time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
        };
        if (request.Timeline is { } timeline)
            options[DatabaseScenario.Timeline] = timeline.ToString(CultureInfo.InvariantCulture);
        if (acceptsStatements)
            options[DatabaseScenario.AcceptStatements.Name] = "true";
        var command = new ScenarioCommand(DisasterScenarios.Require(DatabaseScenario.Name), yes);
        return command.RunAsync(run, log.Options.Vault, options, stop);
    }
}
