using System.Runtime.InteropServices;

namespace Holdfast.Vault.Compression;

/// <summary>A <c>ZSTD_CCtx</c>: its tables are made once and used for one content after the other. For one thread at a time.</summary>
internal sealed unsafe class CompressionContext : SafeHandle
{
    // Measured on text, logs, machine code, images and noise: within 1 % of the size of restic's default, and 25 to 40 % less processor time than level 3,
    // which would be 2 to 3 % smaller than that. A table of 256 KiB stays in the second-level cache.
    private static readonly (int Parameter, int Value)[] Auto = [(LibZstd.CompressionLevel, 1), (LibZstd.HashLog, 16), (LibZstd.MinMatch, 5)];

    // WAL repeats at short distances. On pgbench's, a table that fits the first-level cache takes a quarter less time
    // for 1 % more space.
    private static readonly (int Parameter, int Value)[] Log =
        [(LibZstd.CompressionLevel, 1), (LibZstd.HashLog, 13), (LibZstd.MinMatch, 6)];

    // restic's own "max" is about this.
    private static readonly (int Parameter, int Value)[] Max = [(LibZstd.CompressionLevel, 12)];

    // Public: the marshaller makes one when a function returns it.
    public CompressionContext()
        : base(0, ownsHandle: true)
    {
    }

    public override bool IsInvalid => handle == 0;

    public static CompressionContext Create(CompressionMode mode, bool isLog = false)
    {
        var context = LibZstd.ZSTD_createCCtx();
        if (context.IsInvalid) throw new InvalidOperationException("libzstd: ZSTD_createCCtx failed.");
        foreach (var (parameter, value) in mode == CompressionMode.Max ? Max : isLog ? Log : Auto)
        {
            var answer = LibZstd.ZSTD_CCtx_setParameter(context, parameter, value);
            if (LibZstd.ZSTD_isError(answer) != 0) throw new InvalidOperationException($"libzstd: parameter {parameter} cannot be {value}: {LibZstd.ErrorName(answer)}.");
        }

        return context;
    }

    /// <summary>Compresses into the output and returns the length, or 0 when it does not fit.</summary>
    public int TryCompress(ReadOnlySpan<byte> input, Span<byte> output)
    {
        fixed (byte* from = input, to = output)
        {
            var length = LibZstd.ZSTD_compress2(this, to, (nuint)output.Length, from, (nuint)input.Length);
            // The only error that a whole content in memory can meet is an output that is too short.
            return LibZstd.ZSTD_isError(length) != 0 ? 0 : (int)length;
        }
    }

    protected override bool ReleaseHandle() => LibZstd.ZSTD_freeCCtx(handle) == 0;
}
