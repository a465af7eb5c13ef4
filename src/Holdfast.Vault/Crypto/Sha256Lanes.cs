using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using System.Security.Cryptography;
using Words = System.Runtime.Intrinsics.Vector256<uint>;

namespace Holdfast.Vault.Crypto;

/// <summary>SHA-256 (FIPS 180-4) of eight messages at once, one in each lane of a vector.</summary>
public static class Sha256Lanes
{
    public const int Count = 8;

    private const int BlockLength = 64;
    private const int BlockWords = 16;
    private const int StateWords = 8;
    private const int Rounds = 64;
    private const int ShaExtensions = 1 << 29; // CPUID leaf 7, EBX

    // Sections 4.2.2 and 5.3.3.
    private static readonly uint[] RoundConstants = FractionsOfPrimeRoots(Rounds, Math.Cbrt);
    private static readonly uint[] InitialState = FractionsOfPrimeRoots(StateWords, Math.Sqrt);

    public static bool IsSupported => Avx2.IsSupported;

    /// <summary>Gets whether this beats the system's SHA-256, which uses the processor's SHA extensions.</summary>
    public static bool IsFaster { get; } = IsSupported && (X86Base.CpuId(7, 0).Ebx & ShaExtensions) == 0;

    /// <param name="messages">Of any number and length. A free lane takes the longest one that is left.</param>
    /// <param name="hashes">Receives their hashes in a row.</param>
    public static void Hash(ReadOnlyMemory<byte>[] messages, Span<byte> hashes)
    {
        Queue<int> waiting = new(Enumerable.Range(0, messages.Length).OrderByDescending(at => messages[at].Length));
        var lanes = new Lane?[Count];
        var (state, schedule) = (new Words[StateWords], new Words[Rounds]);
        while (true)
        {
            for (var lane = 0; lane < Count; lane++)
            {
                if (lanes[lane] is not null || !waiting.TryDequeue(out var next))
                    continue;
                lanes[lane] = new(next, messages[next]);
                for (var word = 0; word < StateWords; word++)
                    state[word] = state[word].WithElement(lane, InitialState[word]);
            }

            if (lanes.OfType<Lane>().MinBy(lane => lane.Blocks.Length)?.Blocks is not { } shortest)
                return;
            // An idle lane hashes something too, and its result is ignored.
            Run(Array.ConvertAll(lanes, lane => lane?.Blocks[..shortest.Length] ?? shortest), state, schedule);
            for (var lane = 0; lane < Count; lane++)
            {
                if (lanes[lane] is not { } busy || busy.Advance(shortest.Length))
                    continue;
                var hash = hashes[(busy.Message * SHA256.HashSizeInBytes)..];
                for (var word = 0; word < StateWords; word++)
                    BinaryPrimitives.WriteUInt32BigEndian(hash[(word * sizeof(uint))..], state[word][lane]);
                lanes[lane] = null;
            }
        }
    }

    /// <param name="messages">Eight messages of equal length in a row.</param>
    /// <param name="hashes">Receives their hashes in a row.</param>
    public static void Hash(ReadOnlyMemory<byte> messages, Span<byte> hashes)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(messages.Length % Count, 0);
        var length = messages.Length / Count;
        Hash([.. Enumerable.Range(0, Count).Select(lane => messages.Slice(lane * length, length))], hashes);
    }

    /// <param name="blocks">The same number of whole blocks for each lane.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static unsafe void Run(ReadOnlyMemory<byte>[] blocks, Words[] state, Words[] schedule)
    {
        var pins = Array.ConvertAll(blocks, memory => memory.Pin());
        var starts = stackalloc byte*[Count];
        for (var lane = 0; lane < Count; lane++)
            starts[lane] = (byte*)pins[lane].Pointer;
        for (var offset = 0; offset < blocks[0].Length; offset += BlockLength)
        {
            Load(starts, offset, schedule);
            Compress(state, schedule);
        }

        Array.ForEach(pins, pin => pin.Dispose());
    }

    // Transposes one block of each message, four words at a time.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static unsafe void Load(byte** starts, int offset, Span<Words> schedule)
    {
        for (var word = 0; word < BlockWords; word += 4)
        {
            var at = offset + (word * sizeof(uint));
            var (a, b) = (ReadWords(starts, at, 0), ReadWords(starts, at, 1));
            var (c, d) = (ReadWords(starts, at, 2), ReadWords(starts, at, 3));
            var (abLow, cdLow) = (Avx2.UnpackLow(a, b).AsUInt64(), Avx2.UnpackLow(c, d).AsUInt64());
            var (abHigh, cdHigh) = (Avx2.UnpackHigh(a, b).AsUInt64(), Avx2.UnpackHigh(c, d).AsUInt64());
            schedule[word] = Avx2.UnpackLow(abLow, cdLow).AsUInt32();
            schedule[word + 1] = Avx2.UnpackHigh(abLow, cdLow).AsUInt32();
            schedule[word + 2] = Avx2.UnpackLow(abHigh, cdHigh).AsUInt32();
            schedule[word + 3] = Avx2.UnpackHigh(abHigh, cdHigh).AsUInt32();
        }
    }

    // Four big-endian words of a lane, and those of the fourth lane after it.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static unsafe Words ReadWords(byte** starts, int at, int lane)
    {
        var bytes = Vector256.Create(Vector128.Load(starts[lane] + at), Vector128.Load(starts[lane + 4] + at));
        var swap = Vector256.Create(0x0405060700010203, 0x0C0D0E0F08090A0B, 0x0405060700010203, 0x0C0D0E0F08090A0B);
        return Avx2.Shuffle(bytes, swap.AsByte()).AsUInt32();
    }

    // Section 6.2.2, with its names.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Compress(Span<Words> state, Span<Words> schedule)
    {
        var w = schedule[..Rounds];
        var k = RoundConstants.AsSpan(0, Rounds);
        for (var t = BlockWords; t < Rounds; t++)
        {
            var (x, y) = (w[t - 15], w[t - 2]);
            var sigma0 = Rotate(x, 7) ^ Rotate(x, 18) ^ (x >>> 3);
            var sigma1 = Rotate(y, 17) ^ Rotate(y, 19) ^ (y >>> 10);
            w[t] = w[t - 16] + w[t - 7] + sigma0 + sigma1;
        }

        var (a, b, c, d, e, f, g, h) = (state[0], state[1], state[2], state[3], state[4], state[5], state[6], state[7]);
        for (var t = 0; t < Rounds; t++)
        {
            var t1 = h + Vector256.Create(k[t]) + w[t] + Vector256.ConditionalSelect(e, f, g);
            t1 += Rotate(e, 6) ^ Rotate(e, 11) ^ Rotate(e, 25);
            var t2 = (Rotate(a, 2) ^ Rotate(a, 13) ^ Rotate(a, 22)) + Vector256.ConditionalSelect(b ^ c, a, b);
            (h, g, f, e) = (g, f, e, d + t1);
            (d, c, b, a) = (c, b, a, t1 + t2);
        }

        (state[0], state[1], state[2], state[3]) = (state[0] + a, state[1] + b, state[2] + c, state[3] + d);
        (state[4], state[5], state[6], state[7]) = (state[4] + e, state[5] + f, state[6] + g, state[7] + h);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Words Rotate(Words x, [ConstantExpected] byte bits) =>
        Avx512F.VL.IsSupported ? Avx512F.VL.RotateRight(x, bits) : (x >>> bits) | (x << (32 - bits));

    private static uint[] FractionsOfPrimeRoots(int count, Func<double, double> root)
    {
        List<int> primes = [];
        for (var number = 2; primes.Count < count; number++)
        {
            if (primes.TrueForAll(prime => number % prime != 0))
                primes.Add(number);
        }

        return [.. primes.Select(prime => (uint)Math.ScaleB(root(prime) % 1, 32))];
    }

    /// <summary>A message's whole blocks, followed by its padded end (section 5.1.1).</summary>
    private sealed class Lane
    {
        private byte[] _end;

        public Lane(int message, ReadOnlyMemory<byte> content)
        {
            var rest = content.Length % BlockLength;
            (Message, Blocks) = (message, content[..^rest]);
            _end = new byte[rest + sizeof(ulong) < BlockLength ? BlockLength : 2 * BlockLength];
            content[^rest..].CopyTo(_end);
            _end[rest] = 0x80;
            BinaryPrimitives.WriteUInt64BigEndian(_end.AsSpan(^sizeof(ulong)), (ulong)content.Length * 8);
        }

        public int Message { get; }

        public ReadOnlyMemory<byte> Blocks { get; private set; }

        /// <returns>Whether anything is left.</returns>
        public bool Advance(int length)
        {
            Blocks = Blocks[length..];
            if (Blocks.IsEmpty)
                (Blocks, _end) = (_end, []);
            return !Blocks.IsEmpty;
        }
    }
}
