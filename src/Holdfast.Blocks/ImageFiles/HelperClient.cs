using System.Text;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>A request that the helper answered with an error.</summary>
internal sealed class HelperException(string message) : IOException(message);

/// <summary>What reads the file systems of an image: a helper VM, or this host's kernel.</summary>
internal interface IImageHelper : IAsyncDisposable
{
    HelperClient Client { get; }
}

/// <summary>Sends a helper one request at a time.</summary>
internal sealed class HelperClient(Stream requests, Stream replies) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly BinaryReader _replies = new(replies);
    private readonly TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets a task that completes when a request finds that the helper has ended.</summary>
    public Task Lost => _lost.Task;

    public static HoldfastException Died() =>
        new(
            ErrorKind.Unavailable,
            "inside.helper-failed",
            "The process that reads the image's file systems has ended.",
            "Look for the cause with dmesg, then try again."
        );

    /// <exception cref="HelperException">The request failed.</exception>
    public async Task<byte[]> SendAsync(HelperRequest request, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        // The thread pool must stay free, because it serves the image that the helper reads meanwhile.
        return await Task
            .Factory.StartNew(() => Exchange(request), default, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .WaitAsync(cancellationToken);
    }

    public void Dispose() => _replies.Dispose();

    private byte[] Exchange(HelperRequest request)
    {
        try
        {
            requests.Write(request.ToBytes());
            requests.Flush();
            var (succeeded, reply) = (_replies.ReadBoolean(), HelperRequest.ReadBytes(_replies));
            return succeeded ? reply : throw new HelperException(Encoding.UTF8.GetString(reply));
        }
        catch (Exception error) when (error is (IOException and not HelperException) or ObjectDisposedException)
        {
            _lost.TrySetResult();
            throw Died();
        }
        finally
        {
            _turn.Release();
        }
    }
}
