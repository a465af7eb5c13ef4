using Holdfast.Sync.Model;

namespace Holdfast.Sync.Index;

// The row of an excluded path can wait among the values, where no search or count includes it.
internal sealed partial class FileIndex
{
    private const int RestoredAtOnce = 1024;

    private static ReadOnlySpan<byte> ExcludedPrefix => "excluded/"u8;

    /// <param name="keepsHistory">Whether the row returns when the filter changes.</param>
    public void Exclude(SyncPath path, bool keepsHistory)
    {
        if (Get(path) is not { } old)
            return;
        if (keepsHistory)
        {
            byte[] key = [.. ExcludedPrefix, .. path.Bytes];
            Write("INSERT OR REPLACE INTO state VALUES (?1, ?2)").Bind(1, key).Bind(2, Encode(old)).Run();
        }

        Write("DELETE FROM entries WHERE path = ?1").Bind(1, path.Bytes).Run();
        Track(old, null);
    }

    /// <summary>Drops the waiting rows beneath a directory, so that their files will never count as deleted.</summary>
    public void ForgetExcludedRows(SyncPath directory)
    {
        var (lower, upper) = ExcludedRange(directory);
        Write("DELETE FROM state WHERE key > ?1 AND key < ?2").Bind(1, lower).Bind(2, upper).Run();
    }

    // '0' follows '/'.
    private static (byte[] Lower, byte[] Upper) ExcludedRange(SyncPath directory)
    {
        byte[] key = directory.IsRoot ? ExcludedPrefix[..^1].ToArray() : [.. ExcludedPrefix, .. directory.Bytes];
        return ([.. key, (byte)'/'], [.. key, (byte)'0']);
    }

    // The next scan excludes those again that the new filter covers too.
    private void RestoreExcludedRows()
    {
        const string Sql = "SELECT substr(key, ?3), value FROM state WHERE key > ?1 AND key < ?2 ORDER BY key LIMIT ?4";
        var (after, upper) = ExcludedRange(SyncPath.Root);
        while (ReadPage() is [.., var last] page)
        {
            // An earlier release may have indexed the path anew.
            foreach (var row in page.Where(row => Get(row.Path) is null))
                Put(null, row);
            after = [.. ExcludedPrefix, .. last.Path.Bytes];
        }

        ForgetExcludedRows(SyncPath.Root);

        List<IndexRow> ReadPage() =>
            ReadRows(
                _database
                    .Prepare(Sql)
                    .Bind(1, after)
                    .Bind(2, upper)
                    .Bind(3, ExcludedPrefix.Length + 1)
                    .Bind(4, RestoredAtOnce)
            );
    }
}
