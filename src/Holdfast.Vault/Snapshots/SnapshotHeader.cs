using System.Runtime.InteropServices;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Snapshots;

/// <summary>What a <see cref="SnapshotList"/> knows of a snapshot without parsing it.</summary>
[StructLayout(LayoutKind.Sequential)]
public readonly record struct SnapshotHeader(BlobId Id, long UtcTicks)
{
    internal const int Bytes = BlobId.Length + sizeof(long);

    public DateTimeOffset Time => new(UtcTicks, TimeSpan.Zero);
}
