using System.Buffers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Holdfast.Vault.Serving;

/// <summary>Replaces Kestrel's buffers of 4 KiB, which cost an upload two system calls for each page.</summary>
internal sealed class LargeSegmentPool : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int SegmentBytes = 64 << 10;

    public override int MaxBufferSize => SegmentBytes;

    /// <summary>Call this after Kestrel has been added.</summary>
    public static void AddTo(WebApplicationBuilder builder)
    {
        builder.WebHost.UseSockets(sockets =>
            sockets.MaxReadBufferSize = sockets.MaxWriteBufferSize = 4 * SegmentBytes
        );
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>, LargeSegmentPool>();
    }

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) =>
        Shared.Rent(Math.Max(minBufferSize, SegmentBytes));

    protected override void Dispose(bool disposing) { }
}
