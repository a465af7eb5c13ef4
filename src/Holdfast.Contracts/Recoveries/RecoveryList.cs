namespace Holdfast.Contracts.Recoveries;

/// <param name="Warnings">Why recoveries may be missing from the list, or have no status.</param>
/// <param name="Format">The cluster's record format; null if no agent was asked.</param>
public sealed record RecoveryList(
    IReadOnlyList<RecoveryInfo> Recoveries,
    IReadOnlyList<RecoveryWarning> Warnings,
    int? Format
)
{
    private const int ShortestPrefix = 4;

    /// <summary>Finds a recovery by its ID, its name, its role or the start of the ID in its status.</summary>
    /// <exception cref="HoldfastException"><c>recovery.not-found</c>, <c>recovery.timeout</c> or <c>recovery.ambiguous</c>.</exception>
    public RecoveryInfo Find(string name)
    {
        var matches = Match(name);
        return matches switch
        {
            [var only] => only,
            [] when HasUnresponsive() => throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.timeout",
                string.Join(' ', [.. Warnings.Select(one => one.Message), $"It may be '{name}'."]),
                "The machine may be busy. Try again."
            ),
            [] => throw new HoldfastException(
                // Not being listed proves nothing while a node is silent.
                Warnings.Count == 0
                    ? ErrorKind.NotFound
                    : ErrorKind.Conflict,
                "recovery.not-found",
                string.Join(' ', [$"No recovery is named '{name}'.", .. Warnings.Select(one => one.Message)]),
                "List the recoveries: holdfast recovery list"
            ),
            _ => throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.ambiguous",
                $"'{name}' matches {matches.Count} recoveries.",
                $"Use one of their IDs: {string.Join(", ", matches.Select(one => one.Id))}"
            ),
        };
    }

    public bool Has(string name) => Match(name).Count > 0;

    /// <summary>Tells whether a recovery runs whose name is unknown, because it did not answer in time.</summary>
    public bool HasUnresponsive() => Warnings.Any(warning => warning.IsOfRecovery());

    private List<RecoveryInfo> Match(string name)
    {
        var exact = Recoveries.Where(one => one.Id == name).ToList();
        return exact.Count > 0
            ? exact
            : [.. Recoveries.Where(one => one.Name == name || one.Role == name || HasIdPrefix(one))];

        bool HasIdPrefix(RecoveryInfo one) =>
            name.Length >= ShortestPrefix && one.Status?.Id.StartsWith(name, StringComparison.Ordinal) == true;
    }
}

/// <param name="Node">The node whose recoveries are not all known; null if no agent was asked.</param>
/// <param name="Recovery">The ID of the recovery that does not respond.</param>
public sealed record RecoveryWarning(string? Node, string Message, string? Recovery = null)
{
    private const string OfRecovery = "The recovery ";

    public static RecoveryWarning SilentNode(string node) =>
        new(node, $"Node {node} does not respond, so the state of its recoveries is unknown.");

    public static RecoveryWarning Unresponsive(string id, string? node) =>
        new(node, $"{OfRecovery}{id}{(node is null ? "" : $" on {node}")} does not respond.", id);

    /// <summary>Tells <see cref="Unresponsive"/> from the others. Older nodes send only the text.</summary>
    public bool IsOfRecovery() => Recovery is not null || Message.StartsWith(OfRecovery, StringComparison.Ordinal);
}
