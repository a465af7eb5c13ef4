using System.Net;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Tests.Service;

/// <summary>Channels of the running service, against a receiver that requires <c>text</c> as Slack does.</summary>
[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class AlertDeliveryTests(DevService dev) : IAsyncLifetime
{
    private readonly Channel<string> _received = Channel.CreateUnbounded<string>();
    private WebApplication _receiver = null!;

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _receiver = builder.Build();
        _receiver.MapPost("/hook", ReceiveAsync);
        _receiver.MapPost("/gone", () => Results.StatusCode(StatusCodes.Status410Gone));
        await _receiver.StartAsync();
        await DeleteChannelsAsync();
    }

    public async Task DisposeAsync()
    {
        await DeleteChannelsAsync();
        await _receiver.DisposeAsync();
    }

    [Fact]
    public async Task The_first_channel_receives_the_default_alerts_also_after_it_is_edited()
    {
        Assert.Contains("No alert channel is configured.", await OverviewAsync(), StringComparison.Ordinal);

        await SaveAsync("ops", "/wrong");
        Assert.Contains("No alert rule uses it", await SaveAsync("chat", "/wrong"), StringComparison.Ordinal);
        Assert.Contains("The default channel is ops.", await SaveAsync("ops", "/hook"), StringComparison.Ordinal);
        await dev.Admin.RefusedAsync(HttpMethod.Post, "channels/chat/test"); // Raises the channel-failing alert.

        await ReceivedAsync("warning: Channel chat");
        Assert.DoesNotContain("no working channel", await OverviewAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_returns_the_result_of_the_delivery()
    {
        Assert.Equal(
            (HttpStatusCode.NotFound, "channel.not-found"),
            await dev.Admin.RefusedAsync(HttpMethod.Post, "channels/ops/test")
        );

        await SaveAsync("ops", "/wrong");
        Assert.Equal(
            (HttpStatusCode.Conflict, "alert.not-delivered"),
            await dev.Admin.RefusedAsync(HttpMethod.Post, "channels/ops/test")
        );
        var rule = (await dev.Admin.GetAsync("alert-rules"))[0];
        Assert.Contains("404", rule.GetProperty("problem").GetString(), StringComparison.Ordinal);

        await SaveAsync("ops", "/hook");
        await dev.Admin.PostAsync("channels/ops/test");
        await ReceivedAsync("test: This is a test of channel ops.");
        Assert.False((await dev.Admin.GetAsync("channels"))[0].TryGetProperty("problem", out _));
    }

    [Fact]
    public async Task A_notification_that_its_receiver_rejects_is_counted_as_dropped()
    {
        await SaveAsync("ops", "/gone");
        await SaveAsync("pager", "/wrong");
        var before = await DroppedAsync();

        await dev.Admin.RefusedAsync(HttpMethod.Post, "channels/pager/test"); // Raises an alert for ops.

        await Wait.ForValueAsync(DroppedAsync, dropped => dropped != before);
        Assert.NotEqual("holdfast_alerts_dropped 0", await DroppedAsync());

        async Task<string> DroppedAsync() =>
            (await dev.Admin.Http.GetStringAsync("metrics"))
                .Split('\n')
                .Single(line => line.StartsWith("holdfast_alerts_dropped ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Read_only_fields_can_be_sent_back_and_are_not_stored()
    {
        await SaveAsync("ops", "/wrong");
        await dev.Admin.RefusedAsync(HttpMethod.Post, "channels/ops/test");
        var rule = (await dev.Admin.GetAsync("alert-rules"))[0];
        var rulePath = $"alert-rules/{rule.GetProperty("name")}";

        await dev.Admin.PutAsync("channels/ops", (await dev.Admin.GetAsync("channels"))[0]);
        await dev.Admin.PutAsync(rulePath, rule);

        // Version 0.1.0 cannot read a rule or a channel that has one of these fields.
        using var agent = dev.OnSocket("agent.sock");
        var stored = await agent.GetStringAsync("v1/management/documents");
        (await dev.Admin.SendAsync(HttpMethod.Delete, rulePath)).Dispose();
        Assert.DoesNotMatch("\"(problem|deliversTo|isDefault)\"", stored);
    }

    private async Task ReceiveAsync(HttpContext http)
    {
        if ((await http.Request.ReadFromJsonAsync<JsonElement>()).TryGetProperty("text", out var text))
            await _received.Writer.WriteAsync(text.GetString()!);
        else
            http.Response.StatusCode = StatusCodes.Status400BadRequest;
    }

    private async Task ReceivedAsync(string expected)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await _received
            .Reader.ReadAllAsync(timeout.Token)
            .FirstAsync(text => text.Contains(expected, StringComparison.Ordinal));
    }

    private async Task<string> OverviewAsync() => (await dev.Admin.GetAsync("overview")).ToString();

    private async Task<string> SaveAsync(string name, string path)
    {
        var channel = new { name, webhook = new { url = _receiver.Urls.First() + path } };
        return (await dev.Admin.PutAsync($"channels/{name}", channel)).GetProperty("message").GetString()!;
    }

    private async Task DeleteChannelsAsync()
    {
        foreach (var channel in (await dev.Admin.GetAsync("channels")).EnumerateArray())
            (await dev.Admin.SendAsync(HttpMethod.Delete, $"channels/{channel.GetProperty("name")}")).Dispose();
    }
}
