using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;

namespace Holdfast.Workers.Jobs;

/// <summary>The worker of a job kind, which receives that kind's typed options.</summary>
internal abstract class Worker<TOptions>(JobKind<TOptions> kind) : IWorker
    where TOptions : JobOptions
{
    public JobKind Kind => kind;

    /// <summary>Gets whether a conflict is a refusal that needs an operator, so that a retry cannot help.</summary>
    protected virtual bool ConflictsArePermanent => false;

    public void Validate(JobOptionsReader reader)
    {
        var job = kind.Read(reader);
        Validate(job, reader);
        foreach (var vault in job.Vaults())
            ValidateLocation(vault, reader);
    }

    public Task<WorkerMessage.Result> RunAsync(WorkerAssignment assignment, WorkerTalk talk, CancellationToken stop)
    {
        var reader = new JobOptionsReader(assignment.Job, assignment.Properties);
        var job = kind.Read(reader);
        return reader.Failure is { } failure ? throw failure : RunAsync(job, assignment, talk, stop);
    }

    public WorkerMessage.Result ResultOf(HoldfastException error)
    {
        var isTransient =
            error.Kind == ErrorKind.Unavailable
            || (error.Kind == ErrorKind.Conflict && (!ConflictsArePermanent || error.Code == "lock.held"));
        var hasNextStep = ConflictsArePermanent || error.Code == RunConsistency.TooLow;
        var reason = hasNextStep ? $"{error.Message} {error.Hint}".TrimEnd() : error.Message;
        return new(
            Completed: false,
            $"{reason.TrimEnd('.')} [{error.Code}]",
            isTransient ? ErrorClass.Transient : ErrorClass.Permanent
        );
    }

    /// <summary>Validates the values that the options keep as text.</summary>
    protected virtual void Validate(TOptions job, JobOptionsReader reader) { }

    /// <inheritdoc cref="IWorker.RunAsync"/>
    protected abstract Task<WorkerMessage.Result> RunAsync(
        TOptions job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    );

    private static void ValidateLocation(JobVault vault, JobOptionsReader reader)
    {
        switch (reader.Try(vault.Key, () => VaultUrl.Parse(vault.Location)))
        {
            case VaultUrl.Rest { Password: not null }:
                reader.Report(
                    vault.Key,
                    "contains a password, which any user who can view the job would see. Remove it and store the login with 'holdfast vault set', which encrypts it."
                );
                break;
            case VaultUrl.Rclone when VaultPlace.ProblemOf(vault.Location) is { } problem:
                reader.Report(vault.Key, problem);
                break;
            case VaultUrl.Directory directory:
                reader.CheckAbsolute(vault.Key, [directory.Path]);
                break;
        }
    }
}
