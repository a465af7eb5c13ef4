using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class DataDirectorySwapTests : IDisposable
{
    private readonly TempDirectory _root = new("holdfast-swap-");

    private string Data => Path.Combine(_root.Path, "data");

    private string Restored => Data + ".new";

    private string Aside => Data + ".old";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_swap_continues_after_an_interruption_is_not_repeated_and_can_be_undone(bool wasInterrupted)
    {
        Create(wasInterrupted ? Aside : Data, "present");
        Create(Restored, "restored");

        Assert.True(await DataDirectorySwap.RunAsync(Data, Restored, Aside, default));
        Assert.False(await DataDirectorySwap.RunAsync(Data, Restored, Aside, default));
        Assert.Equal(("restored", "present"), (Read(Data), Read(Aside)));

        Assert.True(await DataDirectorySwap.RunAsync(Data, Aside, Restored, default));
        Assert.Equal(("present", "restored"), (Read(Data), Read(Restored)));
    }

    [Fact]
    public async Task A_symbolic_link_is_not_replaced()
    {
        Create(Data + ".real", "present");
        Directory.CreateSymbolicLink(Data, Data + ".real");

        Assert.Contains("symbolic link", await RefusalAsync());
    }

    [Fact]
    public async Task An_earlier_directory_is_not_overwritten()
    {
        Create(Data, "present");
        Create(Aside, "earlier");

        Assert.Contains("already exists", await RefusalAsync());
    }

    [Fact]
    public void A_mount_point_cannot_be_moved() =>
        Assert.Contains(
            "mount point",
            Assert.Throws<HoldfastException>(() => DataDirectorySwap.RequireMovable("/proc")).Message
        );

    [Theory]
    [InlineData(null, false)]
    [InlineData("1\t0/100\tbefore", false)]
    [InlineData("1\t0/101\tbefore", true)]
    [InlineData("1\t0/200\tbefore", true)]
    [InlineData("1\t0/201\tbefore", false)]
    public void A_new_timeline_must_begin_between_the_last_wanted_commit_and_the_next(string? history, bool isRight)
    {
        var error = Record.Exception(() => new Promotion(2, new(0x100), new Lsn(0x200)).Require(history));

        Assert.Equal(isRight ? null : "database.point-differs", (error as HoldfastException)?.Code ?? error?.Message);
    }

    public void Dispose() => _root.Dispose();

    private static void Create(string directory, string content) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(directory).FullName, "content"), content);

    private static string Read(string directory) => File.ReadAllText(Path.Combine(directory, "content"));

    private async Task<string> RefusalAsync()
    {
        Create(Restored, "restored");
        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            DataDirectorySwap.RunAsync(Data, Restored, Aside, default)
        );
        Assert.Equal("present", Read(Data));
        return error.Message;
    }
}
