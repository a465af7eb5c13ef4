using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class WorkerLogTests
{
    [Fact]
    public void Of_a_run_that_prints_without_end_the_beginning_and_the_last_lines_are_told()
    {
        const int Lines = 1_000_000;
        string[] printed = [.. Enumerable.Range(0, Lines).Select(line => $"{line:d50}")];
        var log = new WorkerLog();

        string[] told = [.. printed.TakeWhile(log.IsToldNow)];
        foreach (var line in printed[(told.Length + 1)..]) Assert.False(log.IsToldNow(line));
        var last = log.TakeLast();

        Assert.InRange(told.Sum(line => line.Length), WorkerLog.MostAtOnce / 2, WorkerLog.MostAtOnce);
        Assert.InRange(last.Sum(line => line.Length), WorkerLog.MostAtEnd / 2, WorkerLog.MostAtEnd);
        Assert.StartsWith($"({Lines - told.Length - (last.Count - 1)} lines omitted", last[0], StringComparison.Ordinal);
        Assert.Equal(printed[^(last.Count - 1)..], last.Skip(1));
        Assert.Empty(log.TakeLast());
    }
}
