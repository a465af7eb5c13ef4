using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;

namespace Holdfast.Volumes.Protocol;

/// <summary>
/// The payload of <see cref="Operation.SetAttributes"/>. "Unchanged" is what the system calls take for it.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct AttributeChanges(
    LibC.Timespec Accessed,
    LibC.Timespec Modified,
    uint Mode,
    uint User,
    uint Group,
    uint Reserved = 0
)
{
    public const uint Unchanged = uint.MaxValue;

    private const long OmitTime = (1 << 30) - 2;

    public bool SetsTimes => Accessed.Nanoseconds != OmitTime || Modified.Nanoseconds != OmitTime;

    public bool SetsOwner => User != Unchanged || Group != Unchanged;

    public bool IsEmpty => !SetsTimes && !SetsOwner && Mode == Unchanged;

    public static AttributeChanges From(in FuseChanges changes) =>
        new(
            changes.Accessed ?? new() { Nanoseconds = OmitTime },
            changes.Modified ?? new() { Nanoseconds = OmitTime },
            changes.Mode ?? Unchanged,
            changes.User ?? Unchanged,
            changes.Group ?? Unchanged
        );

    public unsafe void ApplyTo(BackingHandle file)
    {
        if (SetsOwner || IsEmpty) // chown(-1, -1) clears the set-ID bits.
            file.SetOwner(User, Group);
        if (Mode != Unchanged)
            file.SetMode(Mode);
        if (!SetsTimes)
            return;
        var times = stackalloc[] { Accessed, Modified };
        fixed (byte* path = file.Path)
            BackingHandle.Check(LibC.utimensat(LibC.AtCurrentDirectory, path, (long*)times, 0));
    }
}
