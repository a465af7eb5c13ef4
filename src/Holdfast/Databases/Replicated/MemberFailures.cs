using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary>Tells a member's lasting failure from brief ones, which it repairs by itself. Pure.</summary>
internal sealed class MemberFailures
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    // A member that keeps failing leaves that state for a moment at each attempt.
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(15);

    private readonly Dictionary<string, (TimeSpan First, TimeSpan Last)> _failing = [];

    /// <summary>Records a member's state, and returns whether it has been failing for too long.</summary>
    public bool IsLasting(string node, DatabaseMemberState state, TimeSpan now)
    {
        if (state is DatabaseMemberState.Failed or DatabaseMemberState.Down)
        {
            var first = _failing.TryGetValue(node, out var earlier) ? earlier.First : now;
            _failing[node] = (first, now);
            return now - first > Limit;
        }

        if (state.IsServing() || now - _failing.GetValueOrDefault(node).Last > Recovery)
            _failing.Remove(node);
        return false;
    }
}
