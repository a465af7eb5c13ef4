namespace Holdfast.Model.Retention;

/// <summary>One rule: it takes the first point that it meets in each period, until its count is used up.</summary>
/// <param name="reason">What it says of those it takes.</param>
/// <param name="count">How many it takes, or <see cref="KeepRules.Unlimited"/>.</param>
/// <param name="after">It takes none that is not after this.</param>
/// <param name="slot">The hour, day, week… of a time.</param>
internal sealed class KeepBucket(string reason, int count, DateTimeOffset after, Func<DateTimeOffset, int, int> slot)
{
    private int _left = count;
    private int _taken = -1;

    /// <summary>A rule that is not used up also takes the oldest snapshot, to keep the longest history.</summary>
    public void Offer(DateTimeOffset time, int number, bool isOldest, List<string> reasons)
    {
        if (_left == 0 || (time <= after && after != DateTimeOffset.MinValue))
            return;
        var value = slot(time, number);
        if (value == _taken && !isOldest)
            return;
        reasons.Add(value == _taken ? $"oldest {reason}" : reason);
        _taken = value;
        if (_left > 0)
            _left--;
    }
}
