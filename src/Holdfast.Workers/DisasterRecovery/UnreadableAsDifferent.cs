using System.Security.Cryptography;
using Holdfast.Protection.Images;
using Holdfast.Protection.Ranges;

namespace Holdfast.Workers.DisasterRecovery;

/// <summary>Makes a restore overwrite the sectors that it cannot compare. Most disks replace a bad sector when it is written.</summary>
internal sealed class UnreadableAsDifferent(IImageTarget disk) : IImageTarget
{
    public bool IsEmpty => disk.IsEmpty;

    public RangeSet? FindData() => disk.FindData();

    public void Read(long offset, Span<byte> buffer)
    {
        try
        {
            disk.Read(offset, buffer);
        }
        catch (IOException)
        {
            RandomNumberGenerator.Fill(buffer);
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> content) => disk.Write(offset, content);

    public void Clear(long offset, long length) => disk.Clear(offset, length);

    public void Flush() => disk.Flush();

    public void Dispose() => disk.Dispose();
}
