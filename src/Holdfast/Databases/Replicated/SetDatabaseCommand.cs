using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Declarations;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary><c>holdfast database set</c></summary>
internal static class SetDatabaseCommand
{
    public static Verb Create()
    {
        var name = SettingsOptions.Name();
        var nodes = Arguments.List("--nodes", "The new list of members.", "NODES");
        var reset = Arguments.List("--reset-parameter", "Server parameters to remove.", "NAMES");
        var dryRun = new Option<bool>("--dry-run") { Description = "Show the changes without applying them." };
        var settings = new SettingsOptions();
        var verb = new Verb(
            "set",
            "Change a replicated database's parameters, access rules, replication or members.",
            "holdfast database set orders --parameter work_mem=32MB",
            "holdfast database set orders --pg-hba 'hostssl all all 10.0.0.0/24 scram-sha-256'",
            "holdfast database set orders --nodes a,b,d --dry-run"
        )
        {
            name,
            nodes,
            reset,
            dryRun,
        };
        return settings
            .AddTo(verb)
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    if (!settings.HasAny(run) && !run.Has(nodes) && !run.Has(reset))
                        throw new UsageException(
                            "nothing-to-set",
                            "No setting was given.",
                            "See 'holdfast database set --help'."
                        );

                    var change = await run.Agent.CallAsync(
                        ReplicatedDatabaseApi.Update.At(run.Get(name)).With("dryRun", run.Get(dryRun)),
                        new DatabaseUpdateRequest(
                            run.Has(nodes) ? run.Get(nodes) : null,
                            settings.Read(run),
                            run.Get(reset)
                        ),
                        cancellationToken
                    );
                    run.Report.Result(change, _ =>
                    {
                        ChangesText.WritePlanned(change.Applied, run.Report);
                        if (!run.Get(dryRun) && change.Applied.Changes.Any(role => role.Fields.Count > 0))
                            run.Report.Line(
                                $"Saved. Follow the members with: holdfast database status {run.Get(name)}"
                            );
                    });
                }
            );
    }
}
