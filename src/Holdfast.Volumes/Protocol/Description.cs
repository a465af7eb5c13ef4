using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;

namespace Holdfast.Volumes.Protocol;

/// <summary>What a client may assume about a file until the server recalls it.</summary>
[Flags]
internal enum Grants
{
    None = 0,

    /// <summary>Its attributes, and the names that later requests find in it.</summary>
    Metadata = 1,
    NoXattrs = 2,
    EmptyDirectory = 4,
}

/// <summary>A file with its attributes, and whether they may be cached.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct Description(
    FileId File,
    FuseAttributes Attributes = default,
    Grants Grants = Grants.None,
    int Reserved = 0
)
{
    public static int Size => Unsafe.SizeOf<Description>();

    public static Description Of(FileId file, in Reply reply) => new(file, reply.Attributes, (Grants)reply.Count);

    public Reply ToReply() =>
        new()
        {
            File = File,
            Attributes = Attributes,
            Count = (int)Grants,
        };
}
