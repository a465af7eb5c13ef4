namespace Holdfast.Management.Feed;

/// <summary>Finds the deadline of a pure rule by evaluating it in the future. Pure.</summary>
internal static class Lookahead
{
    /// <summary>Returns a time for which the rule's verdicts stay as they are, or else the shortest pause.</summary>
    /// <param name="isSameAfter">Whether they will be the same after some time, if no input changes.</param>
    public static TimeSpan Pause(Func<TimeSpan, bool> isSameAfter, TimeSpan shortest)
    {
        for (var pause = Rule.Refresh; pause > shortest; pause /= 4)
        {
            if (isSameAfter(pause))
                return pause;
        }

        return shortest;
    }
}
