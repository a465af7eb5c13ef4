using Holdfast.Blocks.Devices;

namespace Holdfast.Blocks.Nbd;

/// <summary>A read-only disk that knows its zero ranges without reading them.</summary>
public interface ISparseImage : IBlockDevice
{
    /// <summary>Describes the run of zeroes or data at an offset; from 1 to <paramref name="limit"/> bytes.</summary>
    ValueTask<(long Length, bool IsZero)> GetExtentAsync(long offset, long limit, CancellationToken cancellationToken);
}
