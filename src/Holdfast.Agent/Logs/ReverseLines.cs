using System.Text;

namespace Holdfast.Agent.Logs;

/// <summary>Reads a file from its last line to its first, in bounded memory.</summary>
internal static class ReverseLines
{
    public const int MaxLineBytes = 64 << 10;

    /// <summary>Returns each line with its offsets. Of a longer line than the limit, only the start is returned.</summary>
    public static IEnumerable<(long Start, long End, string Text, bool IsEnded)> Read(string path, long length)
    {
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        var buffer = new byte[MaxLineBytes];
        var (from, to) = (0L, 0L); // What the buffer holds.
        var isEnded = length > 0 && Bytes(length - 1, length)[0] == '\n';
        for (var end = length; end > 0; isEnded = true)
        {
            var textEnd = isEnded ? end - 1 : end;
            var start = FindStart(textEnd);
            var text = Encoding.UTF8.GetString(Bytes(start, Math.Min(textEnd, start + MaxLineBytes)));
            yield return (start, end, text, isEnded);
            end = start;
        }

        long FindStart(long before)
        {
            for (; before > 0; before = from)
            {
                _ = Bytes(before - 1, before);
                if (Bytes(from, before).LastIndexOf((byte)'\n') is >= 0 and var found)
                    return from + found + 1;
            }

            return 0;
        }

        ReadOnlySpan<byte> Bytes(long start, long end)
        {
            if (start < from || end > to)
            {
                (from, to) = (Math.Max(0, end - buffer.Length), end);
                if (RandomAccess.Read(file, buffer.AsSpan(0, (int)(to - from)), from) != to - from)
                    throw new IOException("The file was shortened while it was read.");
            }

            return buffer.AsSpan((int)(start - from), (int)(end - start));
        }
    }
}
