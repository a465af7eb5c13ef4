using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Fleet.Machines;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Fleet;

/// <summary><c>holdfast fleet …</c></summary>
internal static class FleetCommands
{
    public static VerbGroup Create() =>
        new(
            "fleet",
            "Back up Linux, Windows and macOS machines that the cluster does not trust.",
            "holdfast fleet add web1",
            "holdfast fleet list"
        )
        {
            FleetAddCommand.Create(),
            List(),
            Show(),
            Set(),
            FleetTokenCommands.Create(),
            FleetJobCommands.Activity(),
            FleetJobCommands.Cancel(),
            FleetJobCommands.Accept(),
            Act("backup", () => FleetApi.Run, "Back a machine up at its next poll."),
            Act(
                "revoke",
                () => FleetApi.Revoke,
                "Revoke a machine's credential at once. Its backups are kept.",
                "Revoke {0}? It must enroll again to be backed up.",
                FleetPreviews.RevokeAsync
            ),
            Act(
                "delete",
                () => FleetApi.Delete,
                "Delete a revoked machine and all its backups.",
                "Delete {0} and all its backups? This cannot be undone.",
                FleetPreviews.DeleteAsync
            ),
            FleetBackupCommands.Snapshots(),
            FleetBackupCommands.Ls(),
            FleetBackupCommands.Download(),
            FleetBackupCommands.RequestRestore(),
            FleetBackupCommands.Log(),
            FleetVaultCommands.Check(),
            FleetVaultCommands.Repair(),
            FleetVaultCommands.Prune(),
            FleetVaultCommands.Copy(),
            FleetMaintenanceCommands.Forget(),
            FleetMaintenanceCommands.AcceptChange(),
            Authority(),
            FleetMaintenanceCommands.RotateSecret(),
            new FleetRecoverCommand().Create(),
            FleetMaintenanceCommands.CompleteRecovery(),
            EnrollmentCommands.Enroll(),
            EnrollmentCommands.Convert(),
            MachineCommands.Run(),
            MachineCommands.Restore(),
            MachineCommands.Env(),
            MachineCommands.SetUrl(),
            EnrollmentCommands.Leave(),
            FleetServeCommand.Create(),
        };

    public static Argument<string> Name() => new("NAME") { Description = "The fleet machine." };

    private static Verb List() =>
        new Verb("list", "List the fleet machines.", "holdfast fleet list").Does(
            (run, cancellationToken) =>
                run.ShowAsync(FleetApi.Get, fleet => FleetText.WriteList(fleet, run.Report), cancellationToken)
        );

    private static Verb Show()
    {
        var name = Name();
        return new Verb("show", "Show a machine with its jobs and recent runs.", "holdfast fleet show web1")
        {
            name,
        }.Does(
            (run, cancellationToken) =>
                run.ShowAsync(
                    FleetApi.GetMachine.At(run.Get(name)),
                    detail => FleetText.WriteMachine(detail, run.Report),
                    cancellationToken
                )
        );
    }

    private static Verb Set()
    {
        var (name, options) = (Name(), new FleetSettingsOptions());
        var verb = new Verb(
            "set",
            "Change a machine's labels, quota or other settings.",
            "holdfast fleet set pc7 --label laptops,sales --silent-after 14d"
        )
        {
            name,
        };
        return options
            .AddTo(verb)
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    if (!options.AreGiven(run))
                        throw new UsageException(
                            "option-missing",
                            "No setting was given.",
                            "Use --label, --quota, --silent-after, --vss or --default-excludes."
                        );
                    var detail = await run.Agent.CallAsync(FleetApi.GetMachine.At(run.Get(name)), cancellationToken);
                    var settings = options.Apply(run, detail.Machine.Settings);
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            SettingChanges.Between($"machine {run.Get(name)}", detail.Machine.Settings, settings)
                        );
                        return;
                    }

                    run.Report.Done(
                        await run.Agent.CallAsync(FleetApi.PutMachine.At(run.Get(name)), settings, cancellationToken)
                    );
                }
            );
    }

    private static Verb Act(
        string act,
        Func<Contract<Done>> contract,
        string description,
        string? question = null,
        Func<NodeApiClient, string, CancellationToken, Task<string[]>>? preview = null
    )
    {
        var (name, yes) = (Name(), Confirmation.Option());
        var verb = new Verb(act, description, $"holdfast fleet {act} web1") { name };
        if (question is not null)
            verb.Add(yes);
        if (preview is not null)
            verb.Destructive((run, stop) => preview(run.Agent, run.Get(name), stop));
        return verb.Does(
            async (run, cancellationToken) =>
            {
                if (question is not null)
                    Confirmation.Ask(run, yes, string.Format(null, question, run.Get(name)));
                run.Report.Done(await run.Agent.CallAsync(contract().At(run.Get(name)), cancellationToken));
            }
        );
    }

    private static VerbGroup Authority() =>
        new("authority", "Show or replace the fleet server's CA.", "holdfast fleet authority show")
        {
            new Verb(
                "show",
                "Show when the CA expires, and which machines delay its replacement.",
                "holdfast fleet authority show"
            ).Does(ShowAuthorityAsync),
            new Verb(
                "replace",
                "Start replacing the CA. Machines fetch the new one when they poll.",
                "holdfast fleet authority replace"
            )
                .Destructive((run, stop) => FleetPreviews.ReplaceAsync(run.Agent, "CA", stop))
                .Does(
                    async (run, cancellationToken) =>
                        run.Report.Done(await run.Agent.CallAsync(FleetApi.ReplaceAuthority, cancellationToken))
                ),
        };

    private static async Task ShowAuthorityAsync(Invocation run, CancellationToken cancellationToken)
    {
        var server = (await run.Agent.CallAsync(FleetApi.Get, cancellationToken)).Server
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "fleet.no-server",
                "The cluster has no fleet server.",
                "Add a resource of type fleet-server to a role."
            );
        run.Report.Result(server, FleetJson.Default.FleetServerInfo, _ =>
        {
            run.Report.Line($"The CA of {server.Url} expires at {Phrases.Instant(server.AuthorityExpires)}.");
            if (server.AwaitingAuthority is { } machines)
                run.Report.Line($"Its replacement waits for: {Phrases.OrNothing(string.Join(", ", machines))}");
        });
    }
}
