using Holdfast.Vault.Checking;

namespace Holdfast.Vault.Healing;

/// <param name="After">The check that verified the repair; the first one if there was nothing to verify.</param>
/// <param name="Actions">What was done, one sentence each.</param>
/// <param name="Blobs">How many blobs were stored again.</param>
public sealed record HealReport(
    CheckReport Before,
    CheckReport After,
    IReadOnlyList<string> Actions,
    long Blobs,
    long Bytes
)
{
    public int ErrorsHealed => Healed.Count();

    private IEnumerable<VaultProblem> Healed => Before.Errors().ExceptBy(After.Errors().Select(KeyOf), KeyOf);

    /// <summary>Describes what was healed, and how.</summary>
    public IEnumerable<string> Lines() =>
        Healed.Select(error => $"healed: {error.File} [{error.Code}]").Concat(Actions);

    private static (string, string) KeyOf(VaultProblem problem) => (problem.Code, problem.File);
}
