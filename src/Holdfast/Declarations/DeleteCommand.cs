using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Cli.Declarations;

/// <summary><c>holdfast delete</c> and <c>holdfast role delete</c></summary>
internal static class DeleteCommand
{
    public static Verb Create()
    {
        var role = new Argument<string?>("ROLE") { Description = "The role.", Arity = ArgumentArity.ZeroOrOne };
        var file = new Option<string?>("--file", "-f") { Description = "Delete every role, job, sync and policy defined in this configuration file.", HelpName = "FILE" };
        var yes = Confirmation.Option();
        return new Verb("delete", "Stop and delete roles, jobs and policies.", "holdfast delete web", "holdfast delete -f roles.yaml --yes") { role, file, yes }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var (roles, syncs, policies) = (run.Get(role), run.Get(file)) switch
                {
                    ({ } name, null) => ([name], [], []),
                    (null, { } path) => NamesOf(await DeclarationFile.ReadAsync(run, path, cancellationToken)),
                    _ => throw new UsageException("role-or-file", "Specify either a role or a file.", "Try 'holdfast delete web' or 'holdfast delete -f roles.yaml'."),
                };
                await DeleteAsync(run, roles, syncs, policies, yes, cancellationToken);
            });
    }

    public static Verb CreateForRole()
    {
        var role = Arguments.Role();
        var yes = Confirmation.Option();
        var (wait, timeout) = (Arguments.Wait(), Arguments.Timeout());
        return new Verb("delete", "Stop a role and delete it.", "holdfast role delete web") { role, yes, wait, timeout }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var name = run.Get(role);
                var before = run.Get(wait) && !run.IsDryRun
                    ? await run.Agent.CallAsync(RoleApi.Get.At(name), cancellationToken)
                    : null;
                await DeleteAsync(run, [name], [], [], yes, cancellationToken);
                if (before is not null)
                    await DeletionWait.UntilGoneAsync(run, before, run.Get(timeout), cancellationToken);
            });
    }

    private static async Task DeleteAsync(Invocation run, IReadOnlyList<string> roles, IReadOnlyList<string> syncs, IReadOnlyList<string> policies, Option<bool> yes, CancellationToken cancellationToken)
    {
        if (run.IsDryRun)
        {
            List<string> effects = [];
            foreach (var policy in policies) effects.AddRange(await JobPreviews.DeletePolicyAsync(run.Agent, policy, cancellationToken));
            foreach (var sync in syncs) effects.AddRange(await SyncPreviews.DeleteAsync(run.Agent, sync, cancellationToken));
            foreach (var role in roles) effects.AddRange(await RolePreviews.DeleteAsync(run.Agent, role, [.. roles, .. syncs], cancellationToken));
            DryRun.Show(run, effects);
            return;
        }

        string?[] what = [Phrases.Named(policies, "policy", "policies"), Phrases.Named(syncs, "sync", "syncs"), Phrases.Named(roles, "role", "roles")];
        Confirmation.Ask(run, yes, $"{(roles.Count + syncs.Count > 0 ? "Stop and delete" : "Delete")} {string.Join(" and ", what.OfType<string>())}?");
        foreach (var policy in policies) run.Report.Done(await run.Agent.CallAsync(PolicyApi.Delete.At(policy), cancellationToken)); // First: where the management service is away, nothing is deleted.
        foreach (var sync in syncs) run.Report.Done(await run.Agent.CallAsync(SyncApi.Delete.At(sync), cancellationToken)); // Before the roles that their endpoints follow.
        List<string> inUse = []; // A shared volume goes after the roles that depend on it.
        foreach (var role in roles)
        {
            try
            {
                run.Report.Done(await run.Agent.CallAsync(RoleApi.Delete.At(role), cancellationToken));
            }
            catch (HoldfastException error) when (error.Code == "role.in-use" && role != roles[^1])
            {
                inUse.Add(role);
            }
        }

        foreach (var role in inUse) run.Report.Done(await run.Agent.CallAsync(RoleApi.Delete.At(role), cancellationToken));
    }

    private static (IReadOnlyList<string> Roles, IReadOnlyList<string> Syncs, IReadOnlyList<string> Policies) NamesOf(DeclarationFile file)
    {
        var result = DeclarationCheck.Read(file);
        return result.Valid ? (result.Roles, result.Syncs, result.Policies) : throw DeclarationCheck.Refusal(result);
    }
}
