using System.Text;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>Sends one request at a time to a lab's server, including those that a kernel never would.</summary>
internal sealed class RawClient(Stream stream, Welcome welcome) : IAsyncDisposable
{
    private readonly FrameLink<Reply, Request> _link = new(stream);
    private ulong _lastId;

    public static VolumeMember Member { get; } = new("raw", "1");

    public Welcome Welcome => welcome;

    public static Stream Dial(TestDisk disk, VolumeServer server, VolumeMember member)
    {
        var (ours, theirs) = UnixSockets.Pair($"{disk.Workspace}/{Guid.NewGuid():N}");
        _ = server.ServeAsync(theirs, member);
        return ours;
    }

    public static async Task<RawClient> ConnectAsync(
        TestDisk disk,
        VolumeServer server,
        VolumeMember member,
        Hello? hello = null
    )
    {
        var stream = Dial(disk, server, member);
        await Handshake.SendAsync(stream, hello ?? new Hello(Guid.NewGuid(), 0), default);
        var client = new RawClient(stream, await Handshake.ReceiveAsync<Welcome>(stream, default));
        if (client.Welcome.Admission == Admission.Accepted)
            await client.CallAsync(new(Operation.Resume));
        return client;
    }

    public async Task<Reply> CallAsync(Request request, string payload = "")
    {
        _link.Enqueue(request with { Id = ++_lastId }, new(Encoding.ASCII.GetBytes(payload)));
        _link.Flush();
        var (reply, length) = await _link.ReceiveAsync();
        await _link.ReceivePayloadAsync(new byte[length]);
        return reply;
    }

    public async Task<int> ErrorOfAsync(Request request, string payload = "") =>
        (await CallAsync(request, payload)).Error;

    public async Task<FileId> LookUpAsync(string name) => (await CallAsync(new(Operation.Lookup), name)).File;

    public ValueTask DisposeAsync() => _link.DisposeAsync();
}
