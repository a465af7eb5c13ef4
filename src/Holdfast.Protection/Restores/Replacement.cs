using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Protection.Restores;

/// <summary>
/// The new content of an existing file. It is written beside that file, and takes its name once whole.
/// </summary>
/// <param name="places">What comes from the vault, in the order of the offsets. The present file has the rest.</param>
/// <param name="compared">The present file when it was compared; null if nothing is taken from it.</param>
internal sealed class Replacement(RestoredFile file, List<Place> places, FileStat? compared)
{
    private const int CopyBytes = 1 << 20;

    /// <summary>Gets its temporary name. The next restore of the file finds a leftover by it.</summary>
    public string Name => $".holdfast-restore-{BlobId.Of(ByteText.Encode(file.Node.Name)).ToString()[..16]}";

    public List<Place> Places => places;

    /// <summary>Gets the present file's SELinux label, which stays unless the snapshot has one.</summary>
    public ExtendedAttribute? Label { get; init; }

    /// <summary>Gets whether it began as a clone of the present file, which takes no space.</summary>
    public bool IsClone { get; private set; }

    /// <summary>Gets or sets whether it cannot be done, so that the present file must be written in place.</summary>
    public bool IsImpossible { get; set; }

    /// <summary>Gets or sets the free space that is set aside for it.</summary>
    public long Reserved { get; set; }

    /// <summary>Gets about how much space it takes. Holes take none.</summary>
    public long Bytes =>
        Math.Min(
            (long)file.Node.Size,
            places.Sum(place => place.Count > 1 ? 0 : place.Length)
                + (IsClone ? 0 : (long)(compared?.Blocks ?? 0) * 512)
        );

    private IEnumerable<(long From, long To)> KeptRanges =>
        places
            .Select(place => place.Offset + place.Length)
            .Prepend(0)
            .Zip(places.Select(place => place.Offset).Append((long)file.Node.Size))
            .Where(range => range.First < range.Second);

    /// <summary>Fills a new, empty file with the parts of the present one that are right.</summary>
    /// <param name="reserve">Throws if there is no space for <see cref="Bytes"/>.</param>
    public void Begin(TargetRoot target, Descriptor output, Action reserve, bool isSparse, CancellationToken token)
    {
        if (compared is not { } before || !KeptRanges.Any())
        {
            reserve();
            return;
        }

        using var present = target.Open(file.Path, LibC.ReadOnly | LibC.NonBlocking);
        IsClone = LibC.ioctl(new SafeFileHandle(output.Number, ownsHandle: false), LibC.FICLONE, present.Number) == 0;
        reserve();
        foreach (var (from, to) in IsClone ? [] : KeptRanges)
            Copy(present, output, from, to, isSparse, token);
        if (!FileStat.Of(present).IsSameContent(before))
            throw new LinuxError(Errno.Stale, "restore", "the file changed during the restore, and was not replaced");
    }

    private static void Copy(
        Descriptor input,
        Descriptor output,
        long at,
        long end,
        bool isSparse,
        CancellationToken token
    )
    {
        var buffer = BlobMemory.Rent(CopyBytes);
        try
        {
            while ((at = isSparse ? input.NextData(at) ?? end : at) < end)
            {
                token.ThrowIfCancellationRequested();
                var content = buffer.AsSpan(0, input.Read(buffer.AsSpan(0, (int)Math.Min(CopyBytes, end - at)), at));
                if (content.IsEmpty)
                    return;
                if (isSparse)
                    RestoreBatch.WriteData(output, content, at);
                else
                    output.Write(content, at);
                at += content.Length;
            }
        }
        finally
        {
            BlobMemory.Return(buffer);
        }
    }
}
