namespace Holdfast.Vault.Backends;

/// <summary>The directories of a vault on an SFTP server, under the rules of <see cref="DirectoryBackend"/>.</summary>
internal sealed class SftpTree(IVaultBackend backend, string root)
{
    private const int ConcurrentDirectories = 32;
    private const UnixFileMode OwnerReadWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode GroupAll = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;

    private volatile bool _hasConfig;
    private volatile bool _isShared;
    private volatile bool _isReadyForPacks;

    public VaultLayout Layout { get; } = new(root == "/" ? "/." : root);

    // A vault whose config the group may read is shared with the group, as in restic.
    public UnixFileMode FileMode => OwnerReadWrite | (_isShared ? UnixFileMode.GroupRead : 0);

    private UnixFileMode DirectoryMode => OwnerReadWrite | UnixFileMode.UserExecute | (_isShared ? GroupAll : 0);

    public static string ParentOf(string path) => Path.GetDirectoryName(path) is [_, ..] parent ? parent : ".";

    /// <summary>Returns the length of a file, or null if the vault is there and the file is not.</summary>
    public async Task<long?> LengthAsync(SftpClient client, VaultFile file)
    {
        var isConfig = file.Kind == VaultFileKind.Config;
        if (await client.StatAsync(Layout.PathOf(file)) is not { } attributes)
        {
            if (!isConfig || _hasConfig)
                await RequireVaultAsync(client);
            return null;
        }

        if (isConfig)
            (_isShared, _hasConfig) = (((UnixFileMode)(attributes.Mode ?? 0)).HasFlag(UnixFileMode.GroupRead), true);
        return attributes.Length;
    }

    /// <summary>A disk that was unmounted must not look like a vault that has lost all its files.</summary>
    public async Task RequireVaultAsync(SftpClient client)
    {
        if (await client.StatAsync(_hasConfig ? Layout.PathOf(VaultFile.Config) : Layout.Root) is null)
            throw BackendErrors.Unreachable(backend, "the server no longer has the vault's directory or config");
    }

    public async Task CreateAsync(SftpClient client)
    {
        if (await LengthAsync(client, VaultFile.Config) is not null)
            return; // Recreating a lost directory would hide the loss.
        await MakeWithParentsAsync(client, Layout.Root);
        foreach (var level in Layout.Folders.Skip(1).GroupBy(ParentOf))
        {
            await Task.WhenAll(level.Select(folder => client.MakeDirectoryAsync(folder, DirectoryMode)));
            await client.SyncDirectoryAsync(level.Key);
        }
    }

    /// <summary>Creates a directory that a copy of the vault dropped because it was empty.</summary>
    public async Task RecreateAsync(SftpClient client, string folder)
    {
        await RequireVaultAsync(client);
        await MakeWithParentsAsync(client, folder);
    }

    /// <summary>Once the vault has a pack, a missing <c>snapshots</c> or <c>index</c> counts as lost.</summary>
    public async Task PrepareForPacksAsync(SftpClient client)
    {
        if (_isReadyForPacks)
            return;
        foreach (var folder in Layout.FoldersOf(VaultFileKind.Snapshot).Concat(Layout.FoldersOf(VaultFileKind.Index)))
        {
            if (await client.StatAsync(folder) is null && !await HasAsync(client, VaultFileKind.Pack))
                await RecreateAsync(client, folder);
        }

        _isReadyForPacks = true;
    }

    public async Task<List<VaultFileEntry>> ListAsync(SftpClient client, VaultFileKind kind)
    {
        if (kind == VaultFileKind.Config)
            return await LengthAsync(client, VaultFile.Config) is { } length ? [new(VaultFile.Config, length)] : [];
        if (await TryListAsync(client, kind) is { } entries)
            return entries;

        // Reported as empty, a lost directory would make prune or repair discard the rest.
        await RequireVaultAsync(client);
        var isLost = kind switch
        {
            VaultFileKind.Snapshot or VaultFileKind.Index => await HasAsync(client, VaultFileKind.Pack),
            VaultFileKind.Pack => await HasAsync(client, VaultFileKind.Index),
            _ => false,
        };
        return isLost ? throw BackendErrors.DirectoryMissing(backend, kind) : [];
    }

    public async Task<int> RemoveLeftoversAsync(SftpClient client, DateTimeOffset writtenBefore)
    {
        var removed = 0;
        await ForEachAsync(Layout.Folders, async folder =>
        {
            var limit = Leftovers.LimitIn(folder, writtenBefore);
            foreach (var (name, attributes) in await TryReadAsync(client, folder) ?? [])
            {
                if (Leftovers.Is(name) && attributes.Modified < limit && await client.RemoveAsync($"{folder}/{name}"))
                    Interlocked.Increment(ref removed);
            }
        });
        return removed;
    }

    private static Task ForEachAsync(IEnumerable<string> folders, Func<string, Task> work) =>
        Parallel.ForEachAsync(
            folders,
            new ParallelOptions { MaxDegreeOfParallelism = ConcurrentDirectories },
            async (folder, _) => await work(folder)
        );

    private static async Task<List<(string Name, SftpAttributes Attributes)>?> TryReadAsync(
        SftpClient client,
        string folder
    )
    {
        try
        {
            return await client.ListAsync(folder);
        }
        catch (SftpException error) when (error.Status == SftpStatus.NoSuchFile)
        {
            return null;
        }
    }

    private static async Task<List<VaultFileEntry>> FilesAsync(
        SftpClient client,
        VaultFileKind kind,
        string folder,
        List<(string Name, SftpAttributes Attributes)> listing
    )
    {
        List<VaultFileEntry> files = [];
        foreach (var (name, listed) in listing.Where(entry => VaultLayout.IsName(entry.Name)))
        {
            var isComplete = listed is { IsRegularFile: true, Size: not null };
            if ((isComplete ? listed : await client.StatAsync($"{folder}/{name}")) is { IsDirectory: false } file)
                files.Add(new(new(kind, name), file.Length));
        }

        return files;
    }

    private async Task<bool> HasAsync(SftpClient client, VaultFileKind kind) =>
        await TryListAsync(client, kind) is [_, ..];

    /// <returns>Null if the directory of this kind is missing.</returns>
    private async Task<List<VaultFileEntry>?> TryListAsync(SftpClient client, VaultFileKind kind)
    {
        var top = kind == VaultFileKind.Pack ? Layout.PackFolder : Layout.FoldersOf(kind).Single();
        if (await TryReadAsync(client, top) is not { } listing)
            return null;
        if (kind != VaultFileKind.Pack)
            return await FilesAsync(client, kind, top, listing);

        // A directory that vanishes after it was listed fails the whole listing.
        List<VaultFileEntry> packs = [];
        await ForEachAsync(
            Layout.FoldersOf(kind).Intersect(listing.Select(entry => $"{top}/{entry.Name}")),
            async folder =>
            {
                var files = await FilesAsync(client, kind, folder, await client.ListAsync(folder));
                lock (packs)
                    packs.AddRange(files);
            }
        );
        return packs;
    }

    private async Task MakeWithParentsAsync(SftpClient client, string folder)
    {
        if (folder is "." or "/" || await client.StatAsync(folder) is not null)
            return;
        await MakeWithParentsAsync(client, ParentOf(folder));
        await client.MakeDirectoryAsync(folder, DirectoryMode);
        await client.SyncDirectoryAsync(ParentOf(folder));
    }
}
