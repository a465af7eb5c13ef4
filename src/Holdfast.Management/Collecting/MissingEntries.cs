using System.Globalization;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Collecting;

/// <summary>Entries that a journal dropped before a database collected them. Their event's resource is the range.</summary>
internal sealed record MissingEntries(string Node, string Journal, long First, long Last, DateTimeOffset At)
{
    private const string Separator = "..";

    public long Count => Last - First + 1;

    /// <summary>Reads the resource of a gap's event; null for an event of the first release, which has none.</summary>
    public static MissingEntries? Parse(string node, string? range, DateTimeOffset at) =>
        range?.Split(Separator) is [var start, var end]
        && JournalPosition.TryParse(start) is { } first
        && long.TryParse(end, NumberStyles.None, CultureInfo.InvariantCulture, out var last)
            ? new(node, first.Journal, first.Number, last, at)
            : null;

    public EventRow ToEvent()
    {
        var range = FormattableString.Invariant($"{new JournalPosition(Journal, First)}{Separator}{Last}");
        var message =
            Count == 1
                ? FormattableString.Invariant(
                    $"1 entry of node {Node} was lost, number {First}: it is no longer in the journal."
                )
                : FormattableString.Invariant(
                    $"{Count} entries of node {Node} were lost, numbers {First} to {Last}: they are no longer in the journal."
                );
        return new(0, At, Node, JournalReading.Gap, null, range, null, message, null);
    }
}
