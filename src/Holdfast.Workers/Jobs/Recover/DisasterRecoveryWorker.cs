using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.DisasterRecovery;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>Runs a confirmed recovery. A later attempt or run resumes it, but never repeats it.</summary>
internal sealed class DisasterRecoveryWorker(TimeProvider time) : Worker<RecoverJob>(RecoverJob.Kind)
{
    protected override bool ConflictsArePermanent => true;

    /// <summary>Refuses a plan that the user has not confirmed, or confirmed too long ago.</summary>
    /// <param name="name">The job's name, which is also the ID of a recovery that it began.</param>
    internal static void RequireConfirmed(RecoverJob job, string name, RecoveryPlan plan, DateTimeOffset now)
    {
        (plan.Resumes == name ? plan with { Resumes = null } : plan).RequireFingerprint(job.Fingerprint);
        if (now > job.StartBy && (job.Cancel || !DisasterRecoveryRunner.HasBegun(plan)))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.expired",
                "The job did not begin before its confirmation expired. Nothing was changed.",
                "Review the current plan and start again."
            );
    }

    protected override void Validate(RecoverJob job, JobOptionsReader reader) =>
        reader.Try("scenario", () => DisasterScenarios.Require(job.Scenario));

    protected override async Task<WorkerMessage.Result> RunAsync(
        RecoverJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var report = new WorkerReport(talk, time);
        var journals = JournalStore.In(null, talk.Environment);
        if (journals.ReadPast(assignment.Job) is { } past)
            return past.IsComplete
                ? report.Completed($"{past.Plan.Title}: completed earlier; nothing was repeated.")
                : throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recover.cancelled",
                    past.Error is null
                        ? "This recovery was cancelled."
                        : $"This recovery was given up. Its last error: {past.Error}",
                    "Start a new one."
                );

        using var agent = new NodeApiClient(AgentSocket.Find(null, talk.Environment), time);
        await using var vault = await WorkerVault.OpenAsync(job.Vault, assignment, VaultUse.Read, talk, time, stop);
        await OpenedVault.LoadIndexAsync(vault.Repository, report.Warn, stop);
        using var context = new DisasterRecoveryContext
        {
            Vault = vault.Repository,
            VaultLocation = DisasterRecoveryContext.Normalize(job.Vault.Location),
            VaultName = await FindVaultNameAsync(agent, job.Vault.Location, stop),
            PasswordFile = job.Vault.PasswordFile,
            LocalAgent = agent,
            ClusterChoice = job.Cluster,
            ConfirmedOn = assignment.Node,
            Time = time,
            Say = Say,
            Warn = report.Warn,
        };
        var runner = new DisasterRecoveryRunner(context, journals);
        if (job.Cancel)
        {
            using var exclusive = journals.Lock();
            var current = journals.RequireCurrent();
            RequireConfirmed(job, assignment.Job, current.PlanToResume(), time.GetUtcNow());
            var state = await runner.CancelAsync(DisasterScenarios.Require(current.Plan.Scenario), current, stop);
            return report.Completed($"{current.Plan.Title}: given up. {state}");
        }

        var scenario = DisasterScenarios.Require(job.Scenario);
        var journal = await runner.RunAsync(scenario, job.Options, Confirm, assignment.Job, stop);
        return report.Completed(
            $"{journal.Plan.Title}: completed.{(journal.Undo is { } undo ? $" Undo it with `{undo}`." : "")}",
            ("bytes", journal.Plan.Snapshots.Sum(s => s.Bytes))
        );

        void Say(string line)
        {
            talk.Log(line);
            talk.Progress(new(Done: 0, Path: line.Trim()));
        }

        void Confirm(RecoveryPlan plan)
        {
            foreach (var line in PlanText.Lines(plan, time.GetUtcNow()).Where(line => line.Length > 0))
                talk.Log(line);
            plan.RequireUnblocked();
            RequireConfirmed(job, assignment.Job, plan, time.GetUtcNow());
        }
    }

    private static async Task<string?> FindVaultNameAsync(NodeApiClient agent, string location, CancellationToken stop)
    {
        try
        {
            return (await agent.CallAsync(VaultApi.List, stop)).FirstOrDefault(one => one.Location == location)?.Name;
        }
        catch (HoldfastException)
        {
            return null; // The recovery needs only the location, and must not depend on the management service.
        }
    }
}
