using System.Text;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Sync.Scanning;

/// <summary>
/// Tells a file's real name from an alias in one directory. Where case or Unicode form is ignored, a stat of
/// <c>README</c> also finds <c>readme</c>, and only a listing shows which of them exists.
/// </summary>
internal sealed class ExactNames(Descriptor directory)
{
    private const uint GetFlags = 0x80086601;
    private const int CasefoldFlag = 0x40000000;

    private bool? _mayFold;
    private HashSet<string>? _listing;

    /// <summary>Tests a name that a stat has found.</summary>
    public bool IsAlias(ReadOnlySpan<byte> name)
    {
        if (!(_mayFold ??= MayFold()) || (Ascii.IsValid(name) && !OppositeCaseExists(name)))
            return false;

        // A listing that lacks the name may be older than the file.
        var text = ByteText.Decode(name);
        if (_listing?.Contains(text) != true)
        {
            using var readable = new Location(directory, "."u8).OpenDirectory();
            _listing = [.. DirectoryListing.Read(readable)];
        }

        return !_listing.Contains(text);
    }

    private bool OppositeCaseExists(ReadOnlySpan<byte> name)
    {
        var opposite = name.ToArray();
        foreach (ref var letter in opposite.AsSpan())
            letter ^= (byte)(char.IsAsciiLetter((char)letter) ? 0x20 : 0);
        return !name.SequenceEqual(opposite) && new Location(directory, opposite).TryStat() is not null;
    }

    private unsafe bool MayFold()
    {
        if (!VolumeStat.Of(directory).IsCaseSensitive)
            return true;
        using var readable = new Location(directory, "."u8).OpenDirectory();
        using var handle = new SafeFileHandle(readable.Number, ownsHandle: false);
        long flags = 0;
        return LibC.ioctl(handle, GetFlags, &flags) == 0 && (flags & CasefoldFlag) != 0;
    }
}
