using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Holdfast.Bench.Volumes;

/// <summary>One thread that transfers each block of a file once in a pass. Writes are synced after each pass.</summary>
internal sealed record Workload(string Name, int BlockBytes, bool IsRandom, bool IsWrite)
{
    public const int FileBytes = 256 << 20;

    public static readonly Workload[] All =
    [
        new("Sequential read", 1 << 20, IsRandom: false, IsWrite: false),
        new("Sequential write", 1 << 20, IsRandom: false, IsWrite: true),
        new("4 KiB random read", 4 << 10, IsRandom: true, IsWrite: false),
        new("4 KiB random write", 4 << 10, IsRandom: true, IsWrite: true),
    ];

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(1.5);

    public string Unit => IsRandom ? "IOPS" : "MiB/s";

    /// <returns>The number of blocks, and their time with the last sync.</returns>
    public unsafe (long Operations, TimeSpan Elapsed) Run(IBenchFile file)
    {
        var block = new Span<byte>(NativeMemory.AlignedAlloc((nuint)BlockBytes, 4096), BlockBytes);
        var random = new Random(1);
        random.NextBytes(block);
        int[] order = [.. Enumerable.Range(0, FileBytes / BlockBytes)];
        if (IsRandom)
            random.Shuffle(order);

        var (operations, clock) = (0L, Stopwatch.StartNew());
        while (clock.Elapsed < Duration)
        {
            for (var i = 0; i < order.Length && clock.Elapsed < Duration; i++, operations++)
            {
                if (IsWrite)
                    file.Write(block, (long)order[i] * BlockBytes);
                else
                    file.Read(block, (long)order[i] * BlockBytes);
            }

            if (IsWrite)
                file.Sync();
        }

        return (operations, clock.Elapsed);
    }
}
