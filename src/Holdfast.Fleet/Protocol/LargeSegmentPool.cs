using System.Buffers;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Fleet.Protocol;

/// <summary>Replaces Kestrel's buffers of 4 KiB, which cost an upload two system calls for each page.</summary>
internal sealed class LargeSegmentPool : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    public const int SegmentBytes = 64 << 10;

    public override int MaxBufferSize => SegmentBytes;

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) =>
        Shared.Rent(Math.Max(minBufferSize, SegmentBytes));

    protected override void Dispose(bool disposing) { }
}
