using System.Security.Cryptography;

namespace Holdfast.Vault.Backends;

/// <summary>Writes one file under a temporary name, syncs it, renames it and syncs its directory.</summary>
internal sealed class SftpUpload(IVaultBackend backend, SftpTree tree, VaultFile file, ReadOnlyMemory<byte> content)
{
    private readonly string _target = tree.Layout.PathOf(file);
    private readonly string _suffix = "-tmp-" + RandomNumberGenerator.GetHexString(12, lowercase: true);
    private bool _isRenamed;

    private string Partial => _target + _suffix;

    private string Folder => SftpTree.ParentOf(_target);

    public async Task RunAsync(SftpClient client)
    {
        if (file.Kind == VaultFileKind.Pack)
            await tree.PrepareForPacksAsync(client);
        await WriteAsync(client);
        await PublishAsync(client);

        // Also when the file was there: its writer may not have got this far.
        await client.SyncDirectoryAsync(Folder);
    }

    /// <summary>Removes the temporary file, if any. After a lost connection, prune removes it.</summary>
    public async Task CleanUpAsync(SftpClient client)
    {
        try
        {
            if (!_isRenamed)
                await client.RemoveAsync(Partial);
        }
        catch (Exception error) when (error is SftpException or IOException or OperationCanceledException)
        {
            // The error that led here is the one to report.
        }
    }

    private async Task WriteAsync(SftpClient client)
    {
        var handle = await CreateAsync(client);
        try
        {
            await client.WriteAsync(handle, content);
            await client.SyncAsync(handle);
        }
        catch
        {
            client.Release(handle);
            throw;
        }

        await client.CloseAsync(handle);
    }

    private async Task<byte[]> CreateAsync(SftpClient client)
    {
        try
        {
            return await client.CreateAsync(Partial, tree.FileMode);
        }
        catch (SftpException error) when (error.Status == SftpStatus.NoSuchFile)
        {
            await tree.RecreateAsync(client, Folder);
            return await client.CreateAsync(Partial, tree.FileMode);
        }
    }

    private async Task PublishAsync(SftpClient client)
    {
        var (written, exists) = (client.StatAsync(Partial), ExistsAsync(client));
        await Task.WhenAll(written, exists);
        if ((await written)?.Length != content.Length)
            throw new IOException($"the server did not store all {content.Length} bytes of {file}");
        if (await exists)
            return;

        try
        {
            await client.RenameAsync(Partial, _target);
        }
        catch (SftpException)
        {
            // Either another writer was faster, or the file system refused the hard link that OpenSSH renames with.
            if (await ExistsAsync(client))
                return;
            if (!await client.TryReplaceAsync(Partial, _target))
                throw;
        }

        _isRenamed = true;
    }

    /// <exception cref="HoldfastException"><c>vault.file-exists</c>, if it is not the same file.</exception>
    private async Task<bool> ExistsAsync(SftpClient client)
    {
        if (await client.StatAsync(_target) is not { } other)
            return false;
        if (file.Kind == VaultFileKind.Config || other.Length != content.Length)
            throw BackendErrors.Exists(backend, file);
        return true;
    }
}
