using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Endpoints;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class GrowingFileTests : IDisposable
{
    private const int Length = 12 << 20;

    private readonly SyncFixture _sync = new();

    public GrowingFileTests() => _sync.A.WriteRandom("log", Length, seed: 1);

    private string Log => _sync.A["log"];

    public void Dispose() => _sync.Dispose();

    [Fact]
    public async Task A_file_that_grows_during_every_read_arrives_as_a_prefix()
    {
        await using var from = await _sync.A.Connect().ScanAsync();
        await using var to = await _sync.B.Connect().ScanAsync();

        Assert.Equal([OperationOutcome.Stale, OperationOutcome.Applied], await SendTwiceAsync(from, to, Append));

        var copy = await File.ReadAllBytesAsync(_sync.B["log"]);
        Assert.InRange(copy.Length, Length, new FileInfo(Log).Length - 1);
        Assert.True((await File.ReadAllBytesAsync(Log)).AsSpan().StartsWith(copy));
    }

    // Behind the reader, but outside the sampled ends; or at the end, as when a list is rewritten with one more item.
    [Theory]
    [InlineData(100_000)]
    [InlineData(Length - 1)]
    public async Task A_file_that_grows_and_is_rewritten_does_not_arrive(int offset)
    {
        await using var from = await _sync.A.Connect().ScanAsync();
        await using var to = await _sync.B.Connect().ScanAsync();
        byte writes = 0;

        var outcomes = await SendTwiceAsync(from, to, () =>
        {
            Append();
            using var file = File.OpenHandle(Log, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.Write(file, [++writes], offset);
        });

        Assert.Equal([OperationOutcome.Stale, OperationOutcome.Stale], outcomes);
        Assert.False(File.Exists(_sync.B["log"]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_session_delivers_a_file_that_grows_between_every_plan_and_its_transfer(bool watches)
    {
        ISyncEndpoint? source = null;
        _sync.A.Wrap = inner => source = inner;
        _sync.B.Wrap = inner => new InterceptedEndpoint(inner)
        {
            BeforeApply = _ => AppendAndRescan(watches ? source : null),
        };

        if (watches)
        {
            await using var running = _sync.Watch(SyncRule.Copy);
            await running.UntilAsync(() => File.Exists(_sync.B["log"]), "the log");
        }
        else
        {
            await _sync.SyncAsync(SyncRule.Copy);
        }

        var copy = await File.ReadAllBytesAsync(_sync.B["log"]);
        Assert.True(copy.Length >= Length && (await File.ReadAllBytesAsync(Log)).AsSpan().StartsWith(copy));
    }

    private static async Task<OperationOutcome[]> SendTwiceAsync(
        LocalEndpoint from,
        LocalEndpoint to,
        Action onBlock
    ) =>
        [
            (await from.SendAsync(to, "log", _ => onBlock())).Outcome,
            (await from.SendAsync(to, "log", _ => onBlock())).Outcome,
        ];

    // A watcher records a newer entry than the plan has.
    private void AppendAndRescan(ISyncEndpoint? watcher)
    {
        Append();
        watcher?.RefreshAsync([SyncPath.Parse("log")], default).GetAwaiter().GetResult();
    }

    private void Append() => File.AppendAllText(Log, "one more line\n");
}
