using Holdfast.Protection.Ranges;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Images;

/// <summary>Reads a target and drops every write. A restore into it proves that the vault has what it needs.</summary>
internal sealed class RehearsalTarget(VolumeTarget present, long length) : IImageTarget
{
    public bool IsEmpty => false;

    /// <summary>Returns null if there is nothing to lose at the path.</summary>
    /// <inheritdoc cref="VolumeTarget.Open" path="/exception"/>
    public static RehearsalTarget? Open(string path, long imageLength)
    {
        if (!File.Exists(path))
            return null;
        var stat = FileStat.Of(LinuxPath.Of(path), follow: true);
        var length = stat.Type == NodeType.BlockDevice ? imageLength : (long)stat.Size;
        return length == 0 ? null : new(VolumeTarget.Open(path, length), length);
    }

    public RangeSet? FindData() => present.FindData();

    // The restore extends a shorter file with zeros.
    public void Read(long offset, Span<byte> buffer)
    {
        var count = (int)Math.Clamp(length - offset, 0, buffer.Length);
        present.Read(offset, buffer[..count]);
        buffer[count..].Clear();
    }

    public void Write(long offset, ReadOnlySpan<byte> content) { }

    public void Clear(long offset, long length) { }

    public void Flush() { }

    public void Dispose() => present.Dispose();
}
