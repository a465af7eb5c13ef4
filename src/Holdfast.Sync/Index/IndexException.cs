using SQLitePCL;

namespace Holdfast.Sync.Index;

/// <summary>SQLite failed, or returned a row that cannot be decoded.</summary>
internal sealed class IndexException(int result, string message) : Exception(message)
{
    public bool IsDamage => result is raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB;

    public bool IsFull => result == raw.SQLITE_FULL;

    public static IndexException Damage(string cause) => new(raw.SQLITE_CORRUPT, cause);
}
