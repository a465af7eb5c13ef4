using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;

namespace Holdfast.Sync.Tests.Watching;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class WatchingSessionTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly CancellationTokenSource _stop = new();
    private Task _watching = Task.CompletedTask;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _watching);
    }

    public void Dispose()
    {
        _stop.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task Case14_A_file_written_slowly_under_a_two_way_rule_is_not_truncated_by_an_echo()
    {
        _scratch.Run("mkdir a b");
        Watch();
        using var writer = _scratch.Start("exec 3> a/slow; while read -r line; do echo $line >&3; done");

        var expected = "";
        for (var i = 0; i < 8; i++)
        {
            await writer.Input.WriteLineAsync($"line {i}");
            expected += $"line {i}\n";
            if (i % 3 != 0) // Some lines follow at once, and others after the copy has arrived.
                await Wait.ForDataAsync(() => Read("b/slow") == expected, $"line {i}");
        }

        // Once a later change has come back, any echo would have too.
        _scratch.Run("echo back > b/back");
        await Wait.ForDataAsync(() => Read("a/back") == "back\n", "the change from b");
        Assert.Equal(expected, Read("a/slow"));
        _scratch.Run($"test a/slow -ef /proc/{writer.Id}/fd/3; test \"$(ls a)\" = $'back\\nslow'");
    }

    private string? Read(string name) => File.Exists(_scratch[name]) ? File.ReadAllText(_scratch[name]) : null;

    private void Watch()
    {
        var options = new SyncOptions { Endpoints = [Endpoint("a"), Endpoint("b")], Rule = SyncRule.MultiWay };
        _watching = new SyncSession(options).WatchAsync(_stop.Token);
    }

    private SessionEndpoint Endpoint(string name) =>
        new(name, _ => Task.FromResult<ISyncEndpoint>(new LocalEndpoint(new() { Root = _scratch[name] })));
}
