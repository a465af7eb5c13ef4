using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Declarations;
using Holdfast.Cli.DryRuns;
using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Cli.Policies;

/// <summary><c>holdfast policy …</c>: what the management service keeps and carries out, asked for through this node's agent.</summary>
internal static class PolicyCommands
{
    public static VerbGroup Create() => new(
        "policy",
        "List, run, preview, rename and delete backup policies. Create one with 'kind: Policy' and 'holdfast apply'.",
        "holdfast policy list", "holdfast policy preview -f policies.yaml")
    {
        List(),
        Status(),
        Show(),
        PolicyRunCommands.Run(),
        PolicyRunCommands.History(),
        Preview(),
        PolicyHistoryCommands.Rename(), PolicyHistoryCommands.Confirm(), PolicyHistoryCommands.Unmanaged(),
        PolicyHistoryCommands.Adopt(), PolicyHistoryCommands.Expire(), Delete(),
    };

    private static Verb List() => new Verb("list", "List the policies.", "holdfast policy list")
        .Does((run, cancellationToken) => run.ShowAsync(PolicyApi.List, async policies => PolicyTables.WriteList(policies, await StatusesAsync(run, cancellationToken), run.Report), cancellationToken));

    private static Verb Status() => new Verb("status", "Show whether each policy works, and if not, which vault or job is the cause.", "holdfast policy status")
        .Does((run, cancellationToken) => run.ShowAsync(PolicyApi.ListStatus, statuses => PolicyTables.WriteStatuses(statuses, run.Report), cancellationToken));

    private static async Task<IReadOnlyList<PolicyStatusInfo>> StatusesAsync(Invocation run, CancellationToken cancellationToken)
    {
        try
        {
            return await run.Agent.CallAsync(PolicyApi.ListStatus, cancellationToken);
        }
        catch (HoldfastException older) when (older.Kind == ErrorKind.NotFound)
        {
            return []; // The management service runs on a node that has not been upgraded yet.
        }
    }

    private static Verb Show()
    {
        var name = Name();
        return new Verb("show", "Show a policy's configuration and the status of its protected items.", "holdfast policy show gold") { name }
            .Does((run, cancellationToken) => run.ShowAsync(PolicyApi.Get.At(run.Get(name)), async policy =>
            {
                run.Report.Line(PolicyText.Write(policy, documentedKeys: true).TrimEnd());
                var statuses = (await StatusesAsync(run, cancellationToken)).Where(status => status.Policy == policy.Name).ToList();
                if (statuses is [{ Reason: { } reason }]) run.Report.Warn(reason);
                PolicyTables.WriteFleet(statuses, run.Report);
                if (!policy.Things.IsEmpty) PolicyTables.WriteThings(await run.Agent.CallAsync(PolicyApi.ListItems.With("policy", policy.Name), cancellationToken), run.Report);
            }, cancellationToken));
    }

    private static Verb Preview()
    {
        var file = ConfigurationInput.Option();
        var strict = new Option<bool>("--strict") { Description = "Exit with 4 for a note too, as for an error." };
        return new Verb(
            "preview",
            "Preview the policies in a file: protected items, warnings and the jobs that would be created, changed "
                + "or removed. Changes nothing.",
            "holdfast policy preview -f policies.yaml")
            { file, strict }
            .Does(async (run, cancellationToken) =>
            {
                var files = await ConfigurationInput.ReadAsync(run, run.Get(file), cancellationToken);
                var declaration = new DeclarationFile(files.Name, files.Text);
                var (policies, problems) = PolicyText.Read(PolicyDocuments.Of(declaration.Text).Policies, declaration.Name);
                if (!problems.IsEmpty) throw Holdfast.Configuration.DeclarationErrors.Of(problems.Select(files.Locate));
                if (policies.IsEmpty)
                {
                    // A syntax error hides the policies of a file.
                    var hint = DeclarationCheck.Read(declaration).Problems is [var first, ..]
                        ? files.Locate(first).ToString()
                        : "A policy is a document with 'kind: Policy'.";
                    throw new HoldfastException(ErrorKind.Invalid, "declaration.no-policy", $"{declaration.Name} contains no valid policy.", hint);
                }

                var isClean = true;
                foreach (var policy in policies)
                {
                    var preview = await run.Agent.CallAsync(PolicyApi.Preview.At(policy.Name), policy, cancellationToken);
                    run.Report.Result(preview, PolicyJson.Default.PolicyPreview, seen => PolicyTables.WritePreview(policy.Name, seen, run.Report));
                    isClean &= preview.Problems.IsEmpty && (preview.Warnings.IsEmpty || !run.Get(strict));
                }

                return (int)(isClean ? ExitCode.Ok : ExitCode.Conflict);
            });
    }

    private static Verb Delete()
    {
        var name = Name();
        var yes = Confirmation.Option();
        return new Verb("delete", "Delete a policy and its jobs. Its snapshots are kept, and its retention rules no longer apply to them.", "holdfast policy delete gold") { name, yes }
            .Destructive((run, stop) => JobPreviews.DeletePolicyAsync(run.Agent, run.Get(name), stop))
            .Does(async (run, cancellationToken) =>
            {
                var expiring = run.Get(yes)
                    ? []
                    : await JobPreviews.ExpiringWithoutAsync(run.Agent, run.Get(name), cancellationToken);
                var fate = expiring.Count == 0 ? "Its snapshots are kept." : string.Join(' ', expiring);
                Confirmation.Ask(run, yes, $"Delete policy {run.Get(name)} and its jobs? {fate}");
                run.Report.Done(await run.Agent.CallAsync(PolicyApi.Delete.At(run.Get(name)), cancellationToken));
            });
    }

    public static Argument<string> Name() => new("POLICY") { Description = "The policy." };
}
