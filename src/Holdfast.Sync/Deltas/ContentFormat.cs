using Holdfast.Vault.Compression;

namespace Holdfast.Sync.Deltas;

/// <summary>The records of a content stream. The numbers are transmitted.</summary>
internal enum RecordKind : byte
{
    /// <summary>Bytes of the file follow.</summary>
    Data = 1,

    Hole = 2,

    /// <summary>Bytes of the receiver's current file. Their offset follows.</summary>
    Copy = 3,

    /// <summary>Bytes that an interrupted transfer left in place. Only at the start of a file.</summary>
    Keep = 4,

    /// <summary>Ends a file. Its hash follows.</summary>
    End = 5,

    /// <summary>Ends a file that changed or vanished.</summary>
    Stale = 6,

    /// <summary>Ends a file that cannot be read. The cause follows as UTF-8.</summary>
    Unreadable = 7,

    /// <summary>Bytes at the same offset of <see cref="Model.ContentBlock.Shared"/>. Only within one process.</summary>
    Shared = 8,
}

/// <summary>The layout of content blocks; see the README in Endpoints.</summary>
internal static class ContentFormat
{
    public const byte Version = 1;
    public const byte Plain = 0;
    public const byte Compressed = 1;

    /// <summary>The version, the encoding and the length of the decoded records.</summary>
    public const int BlockHeaderLength = 6;

    /// <summary>The kind and a length.</summary>
    public const int RecordHeaderLength = 9;

    public const int MaxRecordsLength = (1 << 20) - BlockHeaderLength;

    public static Zstd Zstd { get; } = new(CompressionMode.Auto);
}
