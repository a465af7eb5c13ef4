using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace Holdfast.Management.Hosting;

/// <summary>
/// Lets changes that are in progress respond before the service stops. A change can be what stops it, such as a
/// configuration restore. Reads are not awaited: streams never end, and a client can repeat a read.
/// </summary>
internal sealed class GracefulShutdown(TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan FlushTime = TimeSpan.FromMilliseconds(100);

    private int _changes;

    public Task TrackAsync(HttpContext http, RequestDelegate next)
    {
        if (!HttpMethods.IsGet(http.Request.Method))
        {
            Interlocked.Increment(ref _changes);
            http.Response.OnCompleted(() => Task.FromResult(Interlocked.Decrement(ref _changes)));
        }

        return next(http);
    }

    /// <summary>Refuses new requests at once, and aborts the open ones when no change is among them.</summary>
    public async Task StopAsync(IHost host)
    {
        using var abort = new CancellationTokenSource(Limit, time);
        var stopping = host.StopAsync(abort.Token);
        while (Volatile.Read(ref _changes) > 0 && !stopping.IsCompleted)
            await Task.Delay(PollInterval, time, CancellationToken.None);
        abort.CancelAfter(FlushTime);
        await stopping;
    }
}
