using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Vaults;

/// <summary>Connects the vault commands with the cluster's list of expected restore points (ADR 166).</summary>
internal static class MissingPoints
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    public static Verb AcceptLoss()
    {
        var vault = new Argument<string>("VAULT") { Description = "The registered vault." };
        var yes = Confirmation.Option();
        const string Summary = "Give up the restore points that were removed outside Holdfast.";
        return new Verb("accept-loss", Summary, "holdfast vault accept-loss office --dry-run") { vault, yes }
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var call = RetentionApi.AcceptLoss.At(run.Get(vault));
                    var result = await run.Agent.CallAsync(call.With("dryRun", true), new(), stop);
                    string[] effects = [result.Message, .. result.Effects];
                    if (run.IsDryRun)
                    {
                        DryRun.Show(run, effects);
                        return;
                    }

                    if (result.Effects.Count > 0)
                    {
                        foreach (var effect in run.Json ? [] : effects)
                            run.Report.Line(run.Report.Name(effect));
                        Confirmation.Ask(run, yes, "Accept the loss?");
                        result = await run.Agent.CallAsync(call, new(NoticedUntil: result.NoticedUntil), stop);
                    }

                    run.Report.Result(result, _ => run.Report.Line(result.Message));
                }
            );
    }

    /// <summary>Tells the cluster of a forget, so that it neither reports the snapshots nor copies them back.</summary>
    public static async Task NoteForgetAsync(
        Invocation run,
        VaultRepository vault,
        ForgetPlan plan,
        CancellationToken stop
    )
    {
        // The cluster sees a snapshot in the trash by itself.
        if (plan.DeleteAfter is not null || !plan.Forget.Any(snapshot => snapshot.ToPoint().IsFromJob))
            return;
        var request = new AcceptLossRequest([.. plan.Forget.Select(snapshot => snapshot.LastingId)]);
        await TryAsync(run, vault, "The cluster may report these snapshots as missing.", AcceptAsync, stop);

        async Task<AcceptLossResult> AcceptAsync(string name, CancellationToken token)
        {
            var call = RetentionApi.AcceptLoss.At(name);
            var plan = await run.Agent.CallAsync(call.With("dryRun", true), request, token);
            return plan.Effects.Count == 0 ? plan : await run.Agent.CallAsync(call, request, token);
        }
    }

    /// <exception cref="HoldfastException">Code <c>prune.points-missing</c>.</exception>
    public static async Task RequireNoneAsync(Invocation run, VaultRepository vault, CancellationToken stop)
    {
        var report = await TryAsync(
            run,
            vault,
            "The cluster could not tell whether restore points are missing, so their data may be pruned.",
            (name, token) => run.Agent.CallAsync(RetentionApi.ListMissing.At(name), token),
            stop
        );
        if (report is { DataKeptUntil: { } until } && report.VaultId == vault.Config.Id)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "prune.points-missing",
                $"Restore points were removed from vault {report.Vault} outside Holdfast. "
                    + $"Their data stays until {Phrases.Instant(until)}, so nothing can be pruned.",
                $"Restore them, or run 'holdfast vault accept-loss {report.Vault}'."
            );
    }

    /// <returns>Null if the vault is not registered in a cluster of this machine, or if that does not answer.</returns>
    private static async Task<T?> TryAsync<T>(
        Invocation run,
        VaultRepository vault,
        string consequence,
        Func<string, CancellationToken, Task<T>> ask,
        CancellationToken stop
    )
        where T : class
    {
        if (!RegisteredVaults.HasAgent(run))
            return null;
        using var limit = new CancellationTokenSource(Limit, run.Surroundings.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        var hasManagement = false;
        try
        {
            var cluster = await run.Agent.CallAsync(ClusterApi.Get, either.Token);
            hasManagement = cluster.Roles.Any(role => role.Name == ManagementRole.Name.Value);
            var all = await run.Agent.CallAsync(VaultApi.List, either.Token);
            var name = all.FirstOrDefault(one => Normalize(one.Location) == Normalize(vault.Backend.Location))?.Name;
            return name is null ? null : await ask(name, either.Token);
        }
        catch (Exception error)
            when (error is HoldfastException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            // Without a management service, no vault is watched.
            if (hasManagement)
                run.Report.Warn($"{consequence} {error.Message}");
            return null;
        }
    }

    public static string Normalize(string location) =>
        (VaultPlace.IsOnServer(location) ? VaultPlace.Split(location).Place : Path.GetFullPath(location)).TrimEnd('/');
}
