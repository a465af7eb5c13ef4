using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>Remembers which attributes and names the kernel may still have, in constant memory.</summary>
/// <remarks>Things that share a stripe seem to be cached for longer, which costs only a needless notification.</remarks>
internal sealed class KernelTimeouts(TimeProvider time)
{
    /// <summary>How long the kernel may keep what is delegated. It then asks the mount again, not the server.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>The kernel starts to count only when the caller runs again.</summary>
    public static readonly TimeSpan Lifetime = Timeout + TimeSpan.FromSeconds(1);

    private const int Stripes = 1 << 15;

    // Programs size their buffers by st_blksize, and every uncached read or write is a round trip.
    private const uint PreferredTransferBytes = 128 << 10;

    private readonly long?[] _givenAt = new long?[Stripes];

    private static ReadOnlySpan<byte> AnyName => "/"u8;

    public static FuseStatus StatusOf(in FuseAttributes attributes, bool mayCache) =>
        new(attributes with { BlockSize = PreferredTransferBytes }, mayCache ? Timeout : TimeSpan.Zero);

    public static FuseEntry EntryOf(ulong node, FileId file, FuseStatus status, bool mayCacheName) =>
        new(node, status, mayCacheName ? Timeout : TimeSpan.Zero, GenerationOf(file));

    public static uint GenerationOf(FileId file) => (uint)file.Signature;

    public void GiveAttributes(FileId file) => At(file, []) = time.GetTimestamp();

    public void GiveName(FileId directory, ReadOnlySpan<byte> name) =>
        At(directory, name) = At(directory, AnyName) = time.GetTimestamp();

    public TimeSpan LeftOfAttributes(FileId file) => LeftOfName(file, []);

    public TimeSpan LeftOfAnyName(FileId directory) => LeftOfName(directory, AnyName);

    public TimeSpan LeftOfName(FileId directory, ReadOnlySpan<byte> name) =>
        At(directory, name) is { } given && time.GetElapsedTime(given) is var age && age < Lifetime
            ? Lifetime - age
            : TimeSpan.Zero;

    private ref long? At(FileId file, ReadOnlySpan<byte> name)
    {
        var hash = new HashCode();
        hash.Add(file.Signature);
        hash.AddBytes(name);
        return ref _givenAt[(uint)hash.ToHashCode() % Stripes];
    }
}
