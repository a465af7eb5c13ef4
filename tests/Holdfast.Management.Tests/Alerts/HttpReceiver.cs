using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Tests.Alerts;

/// <summary>A server on loopback that records requests and gives one fixed response, with its {url}.</summary>
internal sealed class HttpReceiver(WebApplication app) : IAsyncDisposable
{
    public ConcurrentQueue<(string Target, string Body, string Authorization)> Requests { get; } = new();

    public string Url => app.Urls.First();

    public static async Task<HttpReceiver> StartAsync(int status = 200, string response = "")
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var receiver = new HttpReceiver(app);
        app.Run(async http =>
        {
            using var reader = new StreamReader(http.Request.Body);
            var target = http.Request.Path + http.Request.QueryString;
            receiver.Requests.Enqueue((target, await reader.ReadToEndAsync(), $"{http.Request.Headers.Authorization}"));
            http.Response.StatusCode = status;
            if (status is >= 300 and < 400)
                http.Response.Headers.Location = "/elsewhere";
            await http.Response.WriteAsync(response.Replace("{url}", receiver.Url));
        });
        await app.StartAsync();
        return receiver;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();
}
