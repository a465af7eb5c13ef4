using Holdfast.Management.Hosting;

namespace Holdfast.Management.Tests.Hosting;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class StreamListenerTests
{
    private readonly StreamListener _listener = new(_ => { });

    [Fact]
    public void Of_the_clusters_state_only_the_last_waits_for_who_reads_slowly()
    {
        Tell("cluster", "1");
        Tell("operation", "a");
        Tell("cluster", "2");
        Tell("cluster", "3");

        Assert.Equal(["cluster 3", "operation a"], Read());

        Tell("cluster", "4");
        Assert.Equal(["cluster 4"], Read());
    }

    [Fact]
    public void A_state_whose_turn_was_dropped_does_not_keep_the_next_one_back()
    {
        Tell("cluster", "1");
        for (var i = 0; i < 300; i++) Tell("operation", $"{i}");
        Tell("cluster", "2");

        Assert.Equal("cluster 2", Read()[^1]);
    }

    private void Tell(string name, string data) => _listener.Tell(new StreamEvent(name, data));

    private List<string> Read()
    {
        List<string> read = [];
        while (_listener.TryRead(out var item)) read.Add($"{item.Name} {item.Data}");
        return read;
    }
}
