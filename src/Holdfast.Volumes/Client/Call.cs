using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>A request until its reply, through any number of connections. It owns its payload.</summary>
/// <remarks>Continuations run on the receiving loop, and must not block.</remarks>
internal sealed class Call(Request request, Payload payload = default, FuseRequest caller = default)
    : TaskCompletionSource<Reply>
{
    public Request Request { get; set; } = request;

    public Payload Payload => payload;

    public FuseRequest Caller => caller;

    /// <summary>
    /// Gets or sets the buffer for the reply's payload, and then that payload. A short one is replaced.
    /// </summary>
    public Memory<byte> Result { get; set; }

    public bool WasSent { get; set; }

    /// <summary>Gets whether it must reach a server even if its caller does not wait.</summary>
    public bool IsRelease { get; init; } = request.Operation is Operation.Close or Operation.Unlock;

    /// <summary>Gets whether it is a release whose caller waits through a failover, or else gets EIO.</summary>
    public bool IsSyncOnClose { get; init; }

    public void Fail(int errno) => TrySetResult(new() { Error = errno });
}
