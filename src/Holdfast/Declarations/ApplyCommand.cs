using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Roles;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Cli.Declarations;

/// <summary><c>holdfast apply -f FILE</c></summary>
internal static class ApplyCommand
{
    public static Option<string> File() => new("--file", "-f") { Description = "The YAML configuration file; '-' reads standard input.", HelpName = "FILE", Required = true };

    public static Verb Create()
    {
        var file = File();
        var wait = Arguments.Wait();
        var timeout = Arguments.Timeout();
        return new Verb("apply", "Apply a configuration file atomically. The file can define roles, jobs, syncs, calendars and policies.", "holdfast apply -f roles.yaml", "holdfast apply -f roles.yaml --wait") { file, wait, timeout }
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var declaration = await DeclarationFile.ReadAsync(run, run.Get(file), cancellationToken);
                var applied = await ApplyAsync(run.Agent, declaration, run.IsDryRun, cancellationToken);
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

    /// <summary>Applies a file, and names it in errors and warnings.</summary>
    public static async Task<ApplyResponse> ApplyAsync(
        NodeApiClient agent, DeclarationFile file, bool dryRun, CancellationToken cancellationToken)
    {
        try
        {
            var done = await ApplyAsync(agent, file.Text, dryRun, cancellationToken);
            var warnings = done.Warnings?.Select(warning => DeclarationErrors.InFile(warning, file.Name));
            return done with { Warnings = warnings?.ToList() };
        }
        catch (HoldfastException error) when (error.Code is "declaration.invalid" or "policy.invalid")
        {
            throw DeclarationErrors.InFile(error, file.Name);
        }
    }

    private static bool IsAsWanted(RoleSummary role) => role.State == (role.Desired == DesiredState.Online ? "online" : "offline");
}
