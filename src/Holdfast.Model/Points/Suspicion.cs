namespace Holdfast.Model.Points;

/// <summary>Marks every backup from a suspect change on, until someone accepts the change.</summary>
/// <param name="Since">The time of the last snapshot before the change. It identifies the change.</param>
/// <param name="LastGood">The short ID of that snapshot, in the vault that it was backed up to.</param>
public sealed record Suspicion(DateTimeOffset Since, string LastGood)
{
    /// <param name="accepted">The <see cref="Since"/> of the latest change that was accepted in the history.</param>
    public bool IsOpen(DateTimeOffset? accepted) => accepted is null || Since > accepted;

    public override string ToString() =>
        $"most files were replaced with data that looks encrypted after snapshot {LastGood} of "
        + FormattableString.Invariant($"{Since.UtcDateTime:yyyy-MM-dd HH:mm:ss}Z");
}
