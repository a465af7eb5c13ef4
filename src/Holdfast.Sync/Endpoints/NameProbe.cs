using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Finds the names that a file system refuses or changes. Samba, for example, creates <c>aux.txt</c> and lists it as
/// <c>AHY9U3~9.TXT</c>. A scan would take that for a rename, and pass it on.
/// </summary>
internal static partial class NameProbe
{
    private const int InvalidEncoding = 84;

    private static readonly SearchValues<byte> Harmless = SearchValues.Create(
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 !#$%&'()+,-.;=@[]^_`{}~"u8
    );

    /// <summary>Tries an unusual name in a directory of its own.</summary>
    public static bool IsKept(StagingArea area, ReadOnlySpan<byte> name)
    {
        if (area.IsNative || (!name.ContainsAnyExcept(Harmless) && !Reserved().IsMatch(Encoding.ASCII.GetString(name))))
            return true;
        var scratch = area.NewTemporary();
        scratch.TryCreateDirectory(OwnDirectory.DirectoryMode);
        try
        {
            using var directory = scratch.OpenDirectory();
            return TryCreate(new(directory, name))
                && OwnDirectory.List(directory).ToList() is [var listed]
                && listed.Name.SequenceEqual(name);
        }
        finally
        {
            StagingArea.DiscardWithContents(scratch);
        }
    }

    private static bool TryCreate(Location file)
    {
        try
        {
            file.Open(LibC.WriteOnly | LibC.Create | LibC.Exclusive, OwnDirectory.FileMode).Dispose();
            return true;
        }
        catch (LinuxError error)
            when (error.Number is Errno.InvalidArgument or Errno.NoSuchFile or Errno.NameTooLong or InvalidEncoding)
        {
            return false;
        }
    }

    // The device names of DOS, and a dot or space at the end.
    [GeneratedRegex(
        @"^(con|prn|aux|nul|clock\$|com\d|lpt\d) *(\.|$)|[. ]$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Reserved();
}
