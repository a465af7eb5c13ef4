using Holdfast.Protection.Ranges;

namespace Holdfast.Blocks.Disks;

internal static class RangeExtents
{
    /// <summary>Returns the run of data or of zeroes at an offset, from 1 to <paramref name="limit"/> bytes.</summary>
    public static (long Length, bool IsZero) ExtentAt(this RangeSet data, long offset, long limit)
    {
        var ranges = data.Ranges;
        var found = ranges.BinarySearch(new Offset(offset));
        return found >= 0
            ? (Math.Min(limit, ranges[found].End - offset), false)
            : (~found < ranges.Length ? Math.Min(limit, ranges[~found].Offset - offset) : limit, true);
    }

    private readonly record struct Offset(long Value) : IComparable<ByteRange>
    {
        public int CompareTo(ByteRange other) =>
            Value < other.Offset ? -1
            : Value >= other.End ? 1
            : 0;
    }
}
