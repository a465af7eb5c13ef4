using System.Text;
using Holdfast.Linux.Processes;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>A request that the helper answered with an error.</summary>
internal sealed class HelperException(string message) : Exception(message);

/// <summary>Starts an <see cref="ImageHelper"/> and sends it one request at a time.</summary>
internal sealed class HelperClient : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly ChildProcess _process;
    private readonly Stream _requests;
    private readonly BinaryReader _replies;

    public HelperClient()
    {
        var spec = new ProcessSpec(Environment.ProcessPath!, [ImageHelper.Command, $"{ImageHelper.ProtocolVersion}"])
        {
            WorkingDirectory = "/",
        };
        _process = ChildProcess.Start(spec, inheritError: true);
        _requests = _process.StandardInput.BaseStream;
        _replies = new(_process.StandardOutput.BaseStream);
        Exited = _process.WaitForExitAsync(CancellationToken.None);
    }

    public Task Exited { get; }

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
        return await Task.Run(() => Exchange(request), CancellationToken.None).WaitAsync(cancellationToken);
    }

    /// <summary>Ends the helper's input, so that it unmounts and exits.</summary>
    public void RequestExit() => _requests.Dispose();

    public void Dispose()
    {
        _process.Dispose();
        _replies.Dispose();
    }

    private byte[] Exchange(HelperRequest request)
    {
        try
        {
            _requests.Write(request.ToBytes());
            _requests.Flush();
            var (succeeded, reply) = (_replies.ReadBoolean(), HelperRequest.ReadBytes(_replies));
            return succeeded ? reply : throw new HelperException(Encoding.UTF8.GetString(reply));
        }
        catch (IOException)
        {
            throw Died();
        }
        finally
        {
            _turn.Release();
        }
    }
}
