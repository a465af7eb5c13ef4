namespace Holdfast.Volumes;

/// <summary>Finds the current server of a volume.</summary>
public interface IVolumeConnector
{
    /// <summary>
    /// Makes one attempt to connect. The client retries after any exception, and disposes the stream.
    /// </summary>
    Task<Stream> ConnectAsync(CancellationToken cancellation);
}
