using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>The outcome of a test restore, whoever ran it.</summary>
/// <param name="Job">The job that verifies such snapshots, if there is one.</param>
internal sealed record TestRestore(
    SnapshotContent Content,
    DateTimeOffset SnapshotTime,
    SnapshotProof Result,
    VaultJobFacts? Job,
    bool IsManual = false
)
{
    public bool HasFailed => Result.State == "failed";

    /// <summary>
    /// Gets whether only the same command or job can replace this result. Another test may do less: it need not boot
    /// an image, replay a log or read every file.
    /// </summary>
    public bool Stands { get; private init; } = IsManual;

    /// <summary>
    /// A failure that stands, or the newest one that no later test of that snapshot or a newer one has passed;
    /// otherwise the test of the newest snapshot.
    /// </summary>
    public static TestRestore? Deciding(IEnumerable<TestRestore> tests)
    {
        var ordered = tests.OrderByDescending(test => (test.Stands, test.SnapshotTime, test.Result.At)).ToList();
        var passed = DateTimeOffset.MinValue;
        foreach (var test in ordered)
        {
            if (test.HasFailed && test.Result.At > passed)
                return test;
            if (!test.HasFailed && test.Result.At > passed)
                passed = test.Result.At;
        }

        return ordered.FirstOrDefault();
    }

    /// <param name="snapshots">The snapshots of one series.</param>
    /// <param name="jobs">The verification jobs that may select it.</param>
    public static IEnumerable<TestRestore> Of(
        VaultState vault,
        SnapshotContent content,
        List<SeriesSnapshot> snapshots,
        IEnumerable<VaultJobFacts> jobs
    )
    {
        foreach (var snapshot in snapshots)
        {
            if (snapshot.Proof is { } proof)
                yield return new(content, snapshot.Time, proof, jobs.FirstOrDefault());
            if (vault.FailedTests is { } failed && failed.TryGetValue(snapshot.Id, out var at))
                yield return new(content, snapshot.Time, new("failed", at), Job: null, IsManual: true);
        }

        // The series lacks a result if its snapshot is WAL or was pruned, or if the run failed before a verdict.
        foreach (var job in jobs)
        {
            if (job is not { Options: ProofJob { Host: not null }, LastTest: { Ended: { } ended } run })
                continue;

            var hasVerdict = run.Figures.Count > 0;
            var tested = snapshots.Where(snapshot => snapshot.Time <= run.Started).MaxBy(snapshot => snapshot.Time);
            if (tested is not null || hasVerdict)
                yield return new(
                    content,
                    tested?.Time ?? default,
                    new(run.State == JobState.Failed ? "failed" : "completed", ended),
                    job
                )
                {
                    Stands = run.State == JobState.Failed && job.IsEnabled,
                };
        }
    }
}
