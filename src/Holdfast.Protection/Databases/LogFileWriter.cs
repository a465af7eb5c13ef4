using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases;

/// <summary>Saves log files as the one directory of a snapshot, and compares the vault's copy with them.</summary>
internal sealed class LogFileWriter(VaultRepository vault, TimeProvider time)
{
    private static readonly int FilesAtOnce = Math.Min(Environment.ProcessorCount, 4);

    private readonly NodeReader _nodes = new(TimeZoneInfo.Utc, withAccessTime: false);

    /// <summary>Gets what has been saved so far.</summary>
    public BackupCounts Counts { get; } = new();

    /// <summary>Saves the files' content, without a flush and without a tree.</summary>
    /// <exception cref="HoldfastException"><c>database.incomplete</c></exception>
    public Task<Tree> SaveContentAsync(IEnumerable<string> paths, CancellationToken cancellationToken) =>
        SaveSlicesAsync(paths.Distinct().Select(LogSlice.Whole), cancellationToken);

    /// <inheritdoc cref="SaveContentAsync"/>
    public async Task<Tree> SaveSlicesAsync(IEnumerable<LogSlice> slices, CancellationToken cancellationToken)
    {
        var sorted = slices.OrderBy(slice => slice.Name, StringComparer.Ordinal).ToList();
        var files = new Node[sorted.Count];
        await Parallel.ForAsync(
            0,
            files.Length,
            new ParallelOptions { MaxDegreeOfParallelism = FilesAtOnce, CancellationToken = cancellationToken },
            async (index, token) => files[index] = await SaveFileAsync(sorted[index], token)
        );
        return new(files);
    }

    /// <summary>Saves the trees, without a flush.</summary>
    /// <param name="beside">Other entries of the root.</param>
    /// <returns>The snapshot's root.</returns>
    public async Task<BlobId> SaveTreesAsync(
        string directory,
        Tree files,
        Node[] beside,
        CancellationToken cancellationToken
    )
    {
        var saved = await files.SaveAsync(vault, cancellationToken);
        var folder = TreeEditor.Folder(files.Nodes[0], directory, saved.Id, time.GetUtcNow());
        var root = new Tree([.. beside.Append(folder).OrderBy(node => node.Name, StringComparer.Ordinal)]);
        return (await root.SaveAsync(vault, cancellationToken)).Id;
    }

    /// <summary>Reads everything back, because the server will not provide these files again.</summary>
    /// <exception cref="HoldfastException"><c>database.log-unverified</c></exception>
    public Task VerifyAsync(Tree stored, IEnumerable<string> paths, CancellationToken cancellationToken) =>
        VerifySlicesAsync(stored, paths.Select(LogSlice.Whole), cancellationToken);

    /// <inheritdoc cref="VerifyAsync"/>
    public async Task VerifySlicesAsync(Tree stored, IEnumerable<LogSlice> slices, CancellationToken cancellationToken)
    {
        List<(BlobId Id, LogSlice Slice, long Offset)> pieces = [];
        foreach (var slice in slices)
        {
            var (path, offset) = (slice.Path, 0L);
            foreach (var id in stored.Find(slice.Name)?.Content ?? throw Unverified(path))
            {
                pieces.Add((id, slice, offset));
                offset += vault.TryGetLength(BlobKind.Data, id, out var length) ? length : throw Unverified(path);
            }

            if (offset != (slice.Length ?? new FileInfo(path).Length))
                throw Unverified(path);
        }

        var places = pieces.ToLookup(piece => piece.Id);
        await vault.ReadBackAsync(places.Select(blob => blob.Key), Compare, cancellationToken);

        ValueTask Compare(PackedBlob blob, ReadOnlyMemory<byte> content)
        {
            foreach (var (_, slice, offset) in places[blob.Id])
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (!HasAt(slice, offset, content.Span))
                    throw Unverified(slice.Path);
            }

            return ValueTask.CompletedTask;
        }
    }

    private async Task<Node> SaveFileAsync(LogSlice slice, CancellationToken token)
    {
        var path = slice.Path;
        var buffer = BlobMemory.Rent(FixedBlocks.BatchBytes);
        List<BlobId> content = [];
        try
        {
            using var file = Descriptor.OpenToRead(LinuxPath.Of(path), directory: false);
            var stat = FileStat.Of(file);
            if (stat.Type != NodeType.File)
                throw Unreadable(path, "it is not a regular file");
            var size = 0L;
            while (Fill(file, slice, buffer.AsSpan(0, FixedBlocks.BatchBytes), size) is > 0 and var length)
            {
                await vault.SaveBlocksAsync(buffer.AsMemory(0, length), Add, token);
                size += length;
            }

            Counts.AddRead(size);
            Counts.AddFile(isNew: true, isChanged: true, size);
            return _nodes.ReadFile([], slice.Name, stat, content, (ulong)size);
        }
        catch (LinuxError error)
        {
            throw Unreadable(path, error.Message.TrimEnd('.'));
        }
        finally
        {
            BlobMemory.Return(buffer);
        }

        void Add(SavedBlob blob, int length)
        {
            content.Add(blob.Id);
            Counts.AddBlob(BlobKind.Data, blob, length);
        }
    }

    private static int Fill(Descriptor file, LogSlice slice, Span<byte> buffer, long offset)
    {
        if (slice.Length is { } length)
            buffer = buffer[..(int)Math.Min(buffer.Length, length - offset)];
        var filled = 0;
        while (
            filled < buffer.Length && file.Read(buffer[filled..], slice.Offset + offset + filled) is > 0 and var read
        )
            filled += read;
        if (offset == 0)
            slice.Head.Span.CopyTo(buffer);
        return filled;
    }

    private static bool HasAt(LogSlice slice, long offset, ReadOnlySpan<byte> content)
    {
        Span<byte> buffer = stackalloc byte[64 << 10];
        using var file = File.OpenHandle(slice.Path);
        for (var done = 0; done < content.Length; )
        {
            var read = RandomAccess.Read(
                file,
                buffer[..Math.Min(buffer.Length, content.Length - done)],
                slice.Offset + offset + done
            );
            if (offset + done == 0)
                slice.Head.Span.CopyTo(buffer);
            if (read == 0 || !content[done..].StartsWith(buffer[..read]))
                return false;
            done += read;
        }

        return true;
    }

    private static HoldfastException Unverified(string path) =>
        new(
            ErrorKind.Conflict,
            "database.log-unverified",
            $"'{path}' was read back from the vault and differs from the original.",
            "Nothing was removed. Run: holdfast vault check"
        );

    private static HoldfastException Unreadable(string path, string cause) =>
        new(
            ErrorKind.Unavailable,
            "database.incomplete",
            $"'{path}' cannot be read: {cause}.",
            "No snapshot was saved, and nothing was removed. Check the file and its permissions, and retry."
        );
}
