namespace Holdfast.Reliability.Tests.Programs;

/// <summary>A WAL segment on timeline 1: PostgreSQL 15's long page header, then seeded noise.</summary>
internal sealed record WalSegment(int Number, int Length = 1 << 20)
{
    private const ushort Magic = 0xD110;
    private const ushort LongHeader = 2;
    private const uint Timeline = 1;
    private const ulong SystemIdentifier = 7_000_000_000_000_000_001;
    private const int PageBytes = 8192;

    public string Name => $"{Timeline:X8}{Position >> 32:X8}{(uint)Position / Length:X8}";

    private long Position => (long)Number * Length;

    public byte[] Content()
    {
        var content = new byte[Length];
        new Random(Number).NextBytes(content);
        using var header = new BinaryWriter(new MemoryStream(content));
        header.Write(Magic);
        header.Write(LongHeader);
        header.Write(Timeline);
        header.Write(Position);
        header.Write(0L); // No record continues from the previous segment.
        header.Write(SystemIdentifier);
        header.Write(Length);
        header.Write(PageBytes);
        return content;
    }
}
