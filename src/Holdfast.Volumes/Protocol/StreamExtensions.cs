namespace Holdfast.Volumes.Protocol;

internal static class StreamExtensions
{
    /// <summary>Disposes a stream, which may fail to flush to a peer that is gone.</summary>
    public static async Task CloseQuietlyAsync(this Stream stream)
    {
        try
        {
            await stream.DisposeAsync();
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The protocol never relies on the delivery of a last message.
        }
    }
}
