namespace Holdfast.Bench.Volumes;

/// <summary>An open file. Each call blocks until all of its bytes are transferred.</summary>
internal interface IBenchFile : IDisposable
{
    void Read(Span<byte> buffer, long offset);

    void Write(ReadOnlySpan<byte> data, long offset);

    void Sync();
}
