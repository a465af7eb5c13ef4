using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>What the management service has to say of itself: source <see cref="Source"/>.</summary>
public static class ServiceSignals
{
    /// <summary>The name of the source.</summary>
    public const string Source = "service";

    /// <summary>Whether the repository database answers.</summary>
    /// <param name="reason">Why it does not; null when it does.</param>
    public static ImmutableArray<AlertSignal> OfDatabase(string? reason) => reason is null ? [] :
    [
        new()
        {
            Trigger = AlertTrigger.DatabaseDown, Subject = "service", Sentence = "The history database is unavailable.", Because = reason,
            Hint = "Start the database; the service reconnects automatically. Backups continue, and the nodes keep the history in their journals.",
        },
    ];
}
