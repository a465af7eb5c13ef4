namespace Holdfast.Management.Alerts;

/// <summary>Why an alert closed although its condition has not become good.</summary>
/// <param name="Word">Its name in a message's headline and in its field <c>outcome</c>.</param>
public sealed record AlertOutcome(string Word, string Hint)
{
    public static AlertOutcome Replaced { get; } =
        new("replaced", "The problem is not solved. Another alert now reports it, or a worse one.");

    public static AlertOutcome Accepted { get; } =
        new("accepted", "The problem is not solved. An administrator has accepted it.");

    public static AlertOutcome Deleted { get; } =
        new("deleted", "The problem was not solved. Its subject was deleted or renamed, or is no longer monitored.");
}
