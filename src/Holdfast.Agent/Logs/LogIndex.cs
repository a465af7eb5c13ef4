using System.Runtime.InteropServices;

namespace Holdfast.Agent.Logs;

/// <summary>
/// When the bytes of a log were written. Programs append to their logs directly, so the times are in a second file: a
/// header, and a mark for each time that the log was seen to have grown.
/// </summary>
internal sealed class LogIndex
{
    public const int MaxMarks = 8192;

    private const long Format = 2;
    private static readonly int MarkBytes = Marshal.SizeOf<Mark>();

    private readonly string _path;
    private List<Mark> _marks = [];
    private long _boot;
    private int? _saved; // Null when the file must be rewritten.

    /// <summary>Reads the index of a log. It is empty if it is missing, and ends where it is damaged.</summary>
    public LogIndex(string log)
    {
        _path = Path.Join(Path.GetDirectoryName(log), ".times", Path.GetFileName(log) + ".idx");
        var bytes = File.Exists(_path) ? File.ReadAllBytes(_path) : [];
        var numbers = MemoryMarshal.Cast<byte, long>(bytes.AsSpan());
        if (numbers is not [Format, >= 0 and var removed, var boot, var bootPosition, .. var rest])
            return;
        (Removed, _boot, BootPosition) = (removed, boot, bootPosition);
        var latest = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        foreach (var mark in MemoryMarshal.Cast<long, Mark>(rest))
        {
            if (mark.End <= Length || mark.Milliseconds < 0 || mark.Milliseconds > latest)
                return;
            _marks.Add(mark);
        }

        if (bytes.Length == (4 * sizeof(long)) + (_marks.Count * MarkBytes))
            _saved = _marks.Count;
    }

    /// <summary>Gets how many bytes were cut off. Added to an offset, it gives a position that rotation preserves.</summary>
    public long Removed { get; private set; }

    /// <summary>Gets the position of the first byte that was written since the machine started.</summary>
    public long BootPosition { get; private set; }

    public long Length => _marks.Count == 0 ? 0 : _marks[^1].End;

    /// <summary>Records the present length and modification time of the log.</summary>
    /// <param name="isEstimate">Whether the log has grown while no agent watched it.</param>
    public void Observe(long length, DateTimeOffset modified, bool isEstimate)
    {
        var milliseconds = modified.ToUnixTimeMilliseconds();
        if (length < Length)
        {
            // Either a power cut took the end of the log, or somebody has emptied it since the last mark.
            var intact = milliseconds <= _marks[^1].Milliseconds ? length : 0;
            (Removed, _saved) = (Removed + Length - intact, null);
            _marks.RemoveAll(mark => mark.End > intact);
        }

        if (length > Length)
            _marks.Add(new(length, milliseconds, isEstimate));
        if (_marks.Count > MaxMarks)
            Thin();
    }

    /// <summary>Records where the output of a boot begins, unless an earlier agent in that boot has done so.</summary>
    public void BeginBoot(long boot, long offset)
    {
        if (boot != _boot)
            (_boot, BootPosition, _saved) = (boot, Removed + offset, null);
    }

    public void RemoveStart(long bytes)
    {
        _marks = [.. _marks.Where(mark => mark.End > bytes).Select(mark => mark with { End = mark.End - bytes })];
        (Removed, _saved) = (Removed + bytes, null);
    }

    /// <summary>The time of the line that ends at an offset.</summary>
    public (DateTimeOffset At, bool IsEstimate) TimeOf(long end)
    {
        var found = CollectionsMarshal.AsSpan(_marks).BinarySearch(new Offset(end));
        var mark = _marks[found < 0 ? ~found : found];
        return (DateTimeOffset.FromUnixTimeMilliseconds(mark.Milliseconds), mark.IsEstimate);
    }

    public void Save()
    {
        if (_saved == _marks.Count)
            return;
        var saved = _saved;
        _saved = null; // Stays so if the write fails halfway.
        var unsaved = MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(_marks)[(saved ?? 0)..]);
        if (saved is null)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
            byte[] content = [.. MemoryMarshal.AsBytes<long>([Format, Removed, _boot, BootPosition]), .. unsaved];
            File.WriteAllBytes(_path + ".new", content);
            File.Move(_path + ".new", _path, overwrite: true);
        }
        else
        {
            File.AppendAllBytes(_path, unsaved);
        }

        _saved = _marks.Count;
    }

    /// <summary>
    /// Merges older marks that are close in time. A mark before a longer pause stays, because the role may have run on
    /// another node during that pause.
    /// </summary>
    private void Thin()
    {
        const int Exact = MaxMarks / 4;
        for (var resolution = 2000L; _marks.Count > MaxMarks - Exact; resolution *= 2)
        {
            List<Mark> merged = [];
            foreach (var mark in _marks[..^Exact])
            {
                if (merged is [.., var last] && last.Milliseconds / resolution == mark.Milliseconds / resolution)
                    merged[^1] = mark with { IsEstimate = true };
                else
                    merged.Add(mark);
            }

            (_marks, _saved) = ([.. merged, .. _marks[^Exact..]], null);
        }
    }

    [StructLayout(LayoutKind.Sequential, Size = 24)]
    private readonly record struct Mark(long End, long Milliseconds, bool IsEstimate);

    private readonly struct Offset(long end) : IComparable<Mark>
    {
        public int CompareTo(Mark other) => end.CompareTo(other.End);
    }
}
