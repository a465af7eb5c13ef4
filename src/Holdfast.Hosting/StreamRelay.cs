namespace Holdfast.Hosting;

/// <summary>Passes bytes between two connections.</summary>
public static class StreamRelay
{
    private const int BufferBytes = 256 << 10;

    /// <summary>Returns when either connection has ended or failed.</summary>
    public static async Task RunAsync(Stream one, Stream other, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAll(CopyAsync(one, other), CopyAsync(other, one));

        async Task CopyAsync(Stream from, Stream to)
        {
            await Task.WhenAny(from.CopyToAsync(to, BufferBytes, ended.Token));
            await ended.CancelAsync();
        }
    }
}
