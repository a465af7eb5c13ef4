using System.Runtime.InteropServices;

namespace Holdfast.Volumes.Protocol;

/// <summary>A lock on the bytes from <paramref name="Start"/> to <paramref name="End"/>, inclusive.</summary>
/// <param name="Seat">The session that holds it. The server sets it.</param>
/// <param name="IsFlock"><c>flock</c> and <c>fcntl</c> locks do not conflict with each other.</param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FileLock(
    ulong Owner,
    long Start,
    long End,
    uint Process,
    ushort Seat,
    bool IsFlock,
    bool IsExclusive
)
{
    public static FileLock WholeFile(ulong owner, bool isFlock) => new(owner, 0, long.MaxValue, 0, 0, isFlock, false);

    /// <summary>Reads and validates the lock that a session has sent.</summary>
    public static FileLock Read(ReadOnlySpan<byte> payload, ushort seat) =>
        Wire.Read<FileLock>(payload) is { Start: >= 0 } wanted && wanted.Start <= wanted.End
            ? wanted with
            {
                Seat = seat,
            }
            : throw new InvalidDataException("A lock has no valid range.");

    public bool HasOwnerOf(in FileLock other) => (Seat, Owner, IsFlock) == (other.Seat, other.Owner, other.IsFlock);

    public bool Overlaps(in FileLock other) => Start <= other.End && other.Start <= End;

    public bool ConflictsWith(in FileLock other) =>
        IsFlock == other.IsFlock && (IsExclusive || other.IsExclusive) && Overlaps(other) && !HasOwnerOf(other);
}
