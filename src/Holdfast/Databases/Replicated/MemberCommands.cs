using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary><c>holdfast database restart</c>, <c>reinit</c> and <c>promote</c></summary>
internal static class MemberCommands
{
    public static Verb Restart()
    {
        var name = SettingsOptions.Name();
        return new Verb(
            "restart",
            "Restart a replicated database, one member at a time.",
            "holdfast database restart orders"
        )
        {
            name,
        }
            .Destructive((run, stop) => DatabasePreviews.RestartAsync(run.Agent, run.Get(name), stop))
            .Does(
                async (run, cancellationToken) =>
                    run.Report.Done(
                        await run.Agent.CallAsync(ReplicatedDatabaseApi.Restart.At(run.Get(name)), cancellationToken)
                    )
            );
    }

    public static Verb Reinit()
    {
        var (name, node, yes) = (SettingsOptions.Name(), Node("The standby to clone again."), Confirmation.Option());
        return new Verb(
            "reinit",
            "Discard a standby's data and clone it again.",
            "holdfast database reinit orders --node c"
        )
        {
            name,
            node,
            yes,
        }
            .Destructive(
                (run, stop) =>
                    DatabasePreviews.ReinitAsync(run.Agent, run.Get(name), NodeName.Normalize(run.Get(node)), stop)
            )
            .Does(
                async (run, cancellationToken) =>
                {
                    var (database, member) = (run.Get(name), NodeName.Normalize(run.Get(node)));
                    Confirmation.Ask(
                        run,
                        yes,
                        $"Discard the data of database {database} on {member} and clone it again?"
                    );
                    run.Report.Done(
                        await run.Agent.CallAsync(ReplicatedDatabaseApi.Reinit.At(database, member), cancellationToken)
                    );
                }
            );
    }

    public static Verb Promote()
    {
        var (name, node, yes) = (SettingsOptions.Name(), Node("The member to promote."), Confirmation.Option());
        var force = new Option<bool>("--force")
        {
            Description = "Promote it although commits may be lost. Without this, the command only explains.",
        };
        return new Verb(
            "promote",
            "Force a promotion when no standby is known to hold every commit.",
            "holdfast database promote orders --node c",
            "holdfast database promote orders --node c --force"
        )
        {
            name,
            node,
            force,
            yes,
        }
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var (database, member) = (run.Get(name), NodeName.Normalize(run.Get(node)));
                    var preview = await run.Agent.CallAsync(
                        ReplicatedDatabaseApi.PreviewPromotion.At(database, member),
                        cancellationToken
                    );
                    if (run.IsDryRun || !run.Get(force))
                    {
                        run.Report.Result(preview, _ => Explain(preview, run.Report));
                        return (int)(preview.CanForce ? ExitCode.Ok : ExitCode.Conflict);
                    }

                    // Also after a refusal, because the state can change before the request arrives.
                    Confirmation.Ask(run, yes, $"{preview.Explanation} Force the promotion of {member}?");
                    run.Report.Done(
                        await run.Agent.CallAsync(ReplicatedDatabaseApi.Promote.At(database, member), cancellationToken)
                    );
                    return (int)ExitCode.Ok;
                }
            );
    }

    private static Option<string> Node(string help) =>
        new("--node")
        {
            Description = help,
            HelpName = "NODE",
            Required = true,
        };

    private static void Explain(PromotionPreview preview, Report report)
    {
        TextWrap.Write(report.Out, preview.Explanation, report.Width, indent: 0);
        if (preview.CanForce)
            report.Line(
                "Nothing was changed. To accept the loss, repeat the command with --force and without --dry-run."
            );
    }
}
