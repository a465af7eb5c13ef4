using System.Collections.Immutable;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>
/// Items of one kind that pass every stage in the same way. It is a row of the manual's table and of the contract
/// test, and a policy's preview names the stages that it lacks.
/// </summary>
public sealed record ItemForm(string Name, ImmutableDictionary<Stage, StageSupport> Stages)
{
    public const string ResumeJob = "holdfast job resume";
    internal const string RunPolicy = "holdfast policy run";
    internal const string Rebuild = "holdfast recover cluster";

    /// <summary>Returns a form on a node, with the stages of files.</summary>
    internal static ItemForm OnNode(string name) =>
        new ItemForm(name, [])
            .With(Stage.Backup, RunPolicy)
            .With(Stage.Copy, "copies")
            .With(Stage.Retention, "retention")
            .With(Stage.TestRestore, "verification.verify")
            .With(Stage.Heal, "verification.check")
            .With(Stage.Restore, "holdfast restore")
            .With(Stage.RecoveryInPlace, "holdfast restore")
            .With(Stage.Rebuild, Rebuild)
            .With(Stage.BackupAfterRebuild, Rebuild);

    /// <summary>Returns a form on a fleet machine, with the stages of files.</summary>
    internal static ItemForm InFleet(string name) =>
        OnNode(name)
            .With(Stage.Backup, "holdfast fleet backup")
            .With(Stage.Retention, "retention", "Nothing expires within the fleet server's 'minimum-retention'.")
            .Without(Stage.TestRestore, "The fleet server only checks its vaults. Test a restore on the machine.")
            .With(Stage.Heal, "holdfast fleet check")
            .With(Stage.Restore, "holdfast fleet restore")
            .With(Stage.RecoveryInPlace, "holdfast fleet restore")
            .With(Stage.Rebuild, Rebuild, "The machine's backups return to the fleet server.")
            .With(Stage.BackupAfterRebuild, "holdfast fleet backup");

    internal ItemForm With(Stage stage, string means, string? note = null) =>
        this with
        {
            Stages = Stages.SetItem(stage, new(means, note)),
        };

    internal ItemForm Without(Stage stage, string reason) =>
        this with
        {
            Stages = Stages.SetItem(stage, new(null, reason)),
        };

    /// <summary>A rebuild leaves the backups of what it does not restore paused.</summary>
    internal ItemForm WithoutRebuild(string reason) =>
        Without(Stage.Rebuild, reason).With(Stage.BackupAfterRebuild, ResumeJob);
}
