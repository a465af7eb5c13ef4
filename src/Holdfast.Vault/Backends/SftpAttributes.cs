namespace Holdfast.Vault.Backends;

/// <summary>The attributes of a file. A server may omit any of them.</summary>
internal readonly record struct SftpAttributes(long? Size, uint? Mode, DateTimeOffset? Modified)
{
    public const uint HasSize = 1;
    public const uint HasOwner = 2;
    public const uint HasMode = 4;
    public const uint HasTimes = 8;
    public const uint HasExtensions = 0x8000_0000;

    private const uint TypeMask = 0xF000;

    public bool IsDirectory => (Mode & TypeMask) == 0x4000;

    public bool IsRegularFile => (Mode & TypeMask) == 0x8000;

    /// <exception cref="IOException">The server omitted the size.</exception>
    public long Length => Size is >= 0 and { } size ? size : throw new IOException("the server reports no file size");
}
