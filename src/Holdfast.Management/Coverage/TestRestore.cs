using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>The outcome of a test restore, whoever ran it.</summary>
/// <param name="Job">The job that verifies such snapshots, if there is one.</param>
internal sealed record TestRestore(SnapshotContent Content, DateTimeOffset SnapshotTime, SnapshotProof Result, VaultJobFacts? Job)
{
    public bool HasFailed => Result.State == "failed";

    /// <summary>The last test of the newest tested snapshot. A test of an older one says nothing about it.</summary>
    public static TestRestore? Deciding(IEnumerable<TestRestore> tests) =>
        tests.MaxBy(test => (test.SnapshotTime, test.Result.At));

    /// <param name="snapshots">The snapshots of one series.</param>
    /// <param name="jobs">The verification jobs that may select it.</param>
    public static IEnumerable<TestRestore> Of(SnapshotContent content, List<SeriesSnapshot> snapshots, IEnumerable<VaultJobFacts> jobs)
    {
        foreach (var snapshot in snapshots.Where(snapshot => snapshot.Proof is not null))
            yield return new(content, snapshot.Time, snapshot.Proof!, jobs.FirstOrDefault());

        // The series lacks a result if its snapshot is WAL or was pruned, or if the run failed before a verdict.
        foreach (var job in jobs)
        {
            if (job is not { Options: ProofJob { Host: not null }, LastTest: { Ended: { } ended } run })
                continue;

            var hasVerdict = run.Figures.Count > 0;
            var tested = snapshots.Where(snapshot => snapshot.Time <= run.Started).MaxBy(snapshot => snapshot.Time);
            if (tested is not null || hasVerdict)
                yield return new(content, tested?.Time ?? default, new(run.State == JobState.Failed ? "failed" : "completed", ended), job);
        }
    }
}
