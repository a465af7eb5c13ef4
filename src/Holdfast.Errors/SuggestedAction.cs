namespace Holdfast;

/// <summary>A next step that a client can offer as a button or a link.</summary>
/// <param name="Verb">Not an enum, so that a client can read and ignore a verb of a later release.</param>
/// <param name="Subject">As in alerts: <c>role:web</c>, or a kind alone, such as <c>cluster</c>.</param>
public sealed record SuggestedAction(string Verb, string Subject)
{
    public static SuggestedAction Show(string subject) => new("show", subject);

    public static SuggestedAction Start(string subject) => new("start", subject);

    public static SuggestedAction Stop(string subject) => new("stop", subject);

    public static SuggestedAction FailBack(string subject) => new("failback", subject);

    public static SuggestedAction EndMaintenance(string subject) => new("endMaintenance", subject);
}
