namespace Holdfast.Protection.Databases;

/// <summary>Something that was checked.</summary>
/// <param name="What">What.</param>
/// <param name="IsGood">Whether it was as it should be.</param>
/// <param name="Finding">What was found: counts, or what is wrong.</param>
public sealed record DatabaseCheck(string What, bool IsGood, string Finding)
{
    /// <summary>Gets whether the check could not run. It then neither passed nor failed.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>Gets <c>passed</c>, <c>failed</c> or <c>skipped</c>.</summary>
    public string Status => IsSkipped ? "skipped" : IsGood ? "passed" : "failed";

    public static DatabaseCheck Skipped(string what, string reason) => new(what, false, reason) { IsSkipped = true };
}
