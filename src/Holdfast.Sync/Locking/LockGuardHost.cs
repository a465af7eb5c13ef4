using System.Text;
using Holdfast.Linux.Notify;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Locking;

/// <summary>The guard's own process, which <see cref="LockGuardProcess"/> starts. One message is one line.</summary>
public static class LockGuardHost
{
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(5);

    /// <summary>Guards a tree until the input ends. The kernel kills the process if it stops answering.</summary>
    public static async Task RunAsync(
        string root,
        int endpointProcessId,
        IReadOnlyList<string> excludes,
        IReadOnlyList<string> excludesIgnoringCase,
        TextReader input,
        Stream output
    )
    {
        var outgoing = new FrameQueue();
        var writing = Task.Run(() => WriteAsync(outgoing, output));
        var filter = new SyncFilter(excludes, excludesIgnoringCase);
        var deadMan = new DeadManTimer();
        var options = new GuardOptions(root)
        {
            IsExcluded = (path, _) => filter.Excludes(path),
            EndpointProcessId = endpointProcessId,
            Heartbeat = () => deadMan.Arm(SilenceLimit),
        };
        try
        {
            using var guard = new LockGuard(options, Send);
            Send(new(MessageKind.Ready));
            while (!writing.IsCompleted && await input.ReadLineAsync() is { } line)
            {
                if (LockMessage.Decode(Encoding.UTF8.GetBytes(line)) is { } message)
                    guard.Receive(message);
            }
        }
        catch (NotSupportedException error)
        {
            Send(new(MessageKind.Failed) { Text = error.Message });
        }

        outgoing.End();
        await writing;

        void Send(LockMessage message) => outgoing.Add((byte[])[.. message.Encode(), (byte)'\n']);
    }

    private static async Task WriteAsync(FrameQueue outgoing, Stream output)
    {
        await foreach (var line in outgoing.ReadAllAsync(CancellationToken.None))
            output.Write(line.Span);
    }
}
