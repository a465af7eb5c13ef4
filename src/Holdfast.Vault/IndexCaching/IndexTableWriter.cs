using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;

namespace Holdfast.Vault.IndexCaching;

/// <summary>Writes an <see cref="IndexTable"/>. The file is not synced, because a reader detects a torn one.</summary>
internal static class IndexTableWriter
{
    /// <param name="entries">Sorted by the prefixes of their IDs.</param>
    /// <returns>The path of the table.</returns>
    public static string Write(
        string directory,
        MasterKey key,
        IReadOnlyList<VaultFileEntry> files,
        IEnumerable<IndexEntry> entries,
        CancellationToken cancellationToken
    )
    {
        var salt = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
        var partial = Path.Join(directory, $"{salt:x16}");
        try
        {
            using (var output = new FileStream(partial, FileMode.CreateNew, FileAccess.Write, FileShare.Read, 1 << 16))
            {
                var (count, firstKeys) = WritePages(output, key, salt, entries, cancellationToken);
                using var trailer = new MemoryStream();
                using var writer = new BinaryWriter(trailer);
                writer.Write(IndexTable.Magic);
                writer.Write(salt);
                writer.Write(count);
                writer.Write(files.Count);
                foreach (var file in files)
                {
                    writer.Write(file.File.Name);
                    writer.Write(file.Length);
                }

                writer.Write(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(firstKeys)));
                var box = key.Seal(trailer.GetBuffer().AsSpan(0, (int)trailer.Length));
                output.Write(box);
                output.Write(BitConverter.GetBytes(box.Length));
            }

            File.Move(partial, partial + IndexTable.Extension);
            return partial + IndexTable.Extension;
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private static (long Count, List<ulong> FirstKeys) WritePages(
        FileStream output,
        MasterKey key,
        long salt,
        IEnumerable<IndexEntry> entries,
        CancellationToken cancellationToken
    )
    {
        var (page, box) = (new byte[IndexTable.PageBytes], new byte[IndexTable.SealedPageBytes]);
        var (count, firstKeys) = (0L, new List<ulong>());
        foreach (var entry in entries)
        {
            var slot = (int)(count++ % IndexTable.PageEntries);
            if (slot == 0)
                firstKeys.Add(entry.Id.Prefix);
            IndexTable.EntriesOf(page)[slot] = entry;
            if (slot == IndexTable.PageEntries - 1)
                Flush();
        }

        if (count % IndexTable.PageEntries != 0)
            Flush();
        return (count, firstKeys);

        void Flush()
        {
            cancellationToken.ThrowIfCancellationRequested();
            MemoryMarshal.Write(page, salt ^ (firstKeys.Count - 1));
            key.Seal(page, box);
            output.Write(box);
        }
    }
}
