using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Roles;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Cli.Declarations;

/// <summary><c>holdfast apply -f FILE</c></summary>
internal static class ApplyCommand
{
    public static Verb Create()
    {
        var options = new ApplyOptions(needsFile: true);
        var (wait, timeout, yes) = (Arguments.Wait(), Arguments.Timeout(), Confirmation.Option());
        yes.Description = "With --prune, do not ask for confirmation.";
        return new Verb(
            "apply",
            "Apply configuration files, after validating all of them. They can define roles, jobs, syncs, calendars, "
                + "policies, vaults, channels, alert rules, reports, users, sign-in and settings.",
            "holdfast apply -f roles.yaml", "holdfast apply -f roles.yaml --wait", "holdfast apply -f config/ --prune")
            { options.Files, options.Prune, options.CreateVault, wait, timeout, yes }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var send = await options.ReadAsync(run, cancellationToken);
                var removals = run.Get(options.Prune) && !run.IsDryRun ? await ConfirmAsync(run, send, yes) : null;
                var applied = await send(run.IsDryRun, removals);
                if (run.IsDryRun)
                {
                    run.Report.Result(applied, plan => ChangesText.WritePlanned(plan, run.Report));
                    return;
                }

                var roles = applied.Changes.Where(change => change.Action != "delete" && !change.IsSync).Select(change => change.Role).ToArray();
                if (run.Get(wait) && roles.Length > 0)
                {
                    await RoleWait.UntilAsync(run, roles, "Waiting for the roles…", run.Get(timeout), role => role is not null && IsAsWanted(role), before: null, cancellationToken);
                }
                run.Report.Result(applied, a => ChangesText.WriteDone(a, run.Report));
            });
    }

    /// <summary>Applies a declaration. With policies in it, the management service takes all of it, so that it is checked and applied as one.</summary>
    public static Task<ApplyResponse> ApplyAsync(NodeApiClient agent, string yaml, bool dryRun, CancellationToken cancellationToken) =>
        agent.CallAsync((PolicyDocuments.HasPolicy(yaml) ? PolicyApi.Apply : ClusterApi.Apply).With("dryRun", dryRun), yaml, cancellationToken);

    /// <summary>Shows what a prune would do. Unlike other commands, it never runs unconfirmed in a script.</summary>
    private static async Task<IReadOnlyList<string>?> ConfirmAsync(
        Invocation run, ApplyOptions.Send send, Option<bool> yes)
    {
        var plan = await send(isDryRun: true);
        if (plan.Removals is not [_, ..] removals) return null;

        // With --yes, the result repeats the warnings.
        ChangesText.WritePlanned(run.Get(yes) ? plan with { Warnings = null } : plan, run.Report);
        if (!Confirmation.IsPossible(run, yes))
            throw new UsageException(
                "prune-unconfirmed",
                $"Pruning would delete {string.Join(", ", removals)}. Nothing was changed.",
                "Add --yes to confirm.");
        Confirmation.Ask(run, yes, $"Apply these changes, and delete {string.Join(", ", removals)}?");
        return removals;
    }

    private static bool IsAsWanted(RoleSummary role) => role.State == (role.Desired == DesiredState.Online ? "online" : "offline");
}
