namespace Holdfast.Management.Policies.Kinds;

/// <summary>How a form of item supports a stage, or why it does not.</summary>
/// <param name="Means">The command or the policy's key; null if the stage is not supported.</param>
/// <param name="Note">Sentences with the reason and the next step, or with what is left to the administrator.</param>
public sealed record StageSupport(string? Means, string? Note = null)
{
    public bool IsSupported => Means is not null;

    public static string TitleOf(Stage stage) =>
        stage switch
        {
            Stage.Copy => "Off-site copy",
            Stage.TestRestore => "Test restore",
            Stage.RecoveryInPlace => "Recovery in place",
            Stage.BackupAfterRebuild => "Backup after a rebuild",
            _ => stage.ToString(),
        };
}
