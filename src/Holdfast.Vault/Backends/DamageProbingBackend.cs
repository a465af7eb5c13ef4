using System.Collections.Concurrent;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Backends;

/// <summary>
/// Reports a file as damaged if its I/O error repeats while another file is read in between (ADR 191). Anything less
/// stays an outage.
/// </summary>
/// <param name="inner">Disposed with this.</param>
internal sealed class DamageProbingBackend(IVaultBackend inner, TimeProvider time) : IVaultBackend
{
    private const int Repeats = 4;
    private const int Controls = 3;
    private const int LoadedControlBytes = 1 << 20;
    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<VaultFile, bool> _damaged = [];
    private volatile List<VaultFileEntry>? _controls;

    public string Location => inner.Location;

    public int WritesAtOnce => inner.WritesAtOnce;

    public bool ShowsAtOnce => inner.ShowsAtOnce;

    public bool KeepsDeletedFiles => inner.KeepsDeletedFiles;

    public async Task<byte[]> LoadAsync(VaultFile file, CancellationToken cancellationToken)
    {
        try
        {
            return await inner.LoadAsync(file, cancellationToken);
        }
        catch (FileFaultException fault)
        {
            byte[] content = [];
            await ProbeAsync(file, LoadedControlBytes, fault, LoadAgainAsync, cancellationToken);
            return content;

            async Task LoadAgainAsync() => content = await inner.LoadAsync(file, cancellationToken);
        }
    }

    public Task ReadAsync(VaultFile file, long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
        inner.ReadAsync(file, offset, buffer, cancellationToken) is { IsCompletedSuccessfully: false } reading
            ? FinishAsync(reading, file, offset, buffer, cancellationToken)
            : Task.CompletedTask;

    public bool ReleaseReserve() => inner.ReleaseReserve();

    public Task CreateAsync(CancellationToken cancellationToken) => inner.CreateAsync(cancellationToken);

    public Task SaveAsync(VaultFile file, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        inner.SaveAsync(file, content, cancellationToken);

    public IAsyncEnumerable<VaultFileEntry> ListAsync(VaultFileKind kind, CancellationToken cancellationToken) =>
        inner.ListAsync(kind, cancellationToken);

    public Task<HashSet<BlobId>> ListIdsAsync(VaultFileKind kind, CancellationToken cancellationToken) =>
        inner.ListIdsAsync(kind, cancellationToken);

    public Task<long?> LengthAsync(VaultFile file, CancellationToken cancellationToken) =>
        inner.LengthAsync(file, cancellationToken);

    public Task<StorageSpace?> SpaceAsync(CancellationToken cancellationToken) => inner.SpaceAsync(cancellationToken);

    public Task RemoveAsync(VaultFile file, CancellationToken cancellationToken) =>
        inner.RemoveAsync(file, cancellationToken);

    public Task<int> RemoveLeftoversAsync(DateTimeOffset writtenBefore, CancellationToken cancellationToken) =>
        inner.RemoveLeftoversAsync(writtenBefore, cancellationToken);

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private async Task FinishAsync(Task reading, VaultFile file, long at, Memory<byte> buffer, CancellationToken token)
    {
        try
        {
            await reading;
        }
        catch (FileFaultException fault)
        {
            await ProbeAsync(file, buffer.Length, fault, () => inner.ReadAsync(file, at, buffer, token), token);
        }
    }

    /// <summary>Returns if the file could be read after all.</summary>
    /// <param name="bytes">How much a control reads, so that a line that cuts long transfers fails it too.</param>
    private async Task ProbeAsync(
        VaultFile file,
        int bytes,
        FileFaultException fault,
        Func<Task> readAgain,
        CancellationToken token
    )
    {
        if (file.Kind == VaultFileKind.Config || await FindControlAsync(file, bytes, token) is not { } control)
            throw fault.Outage;

        // The blobs of a damaged pack are tried one by one, and need not wait again.
        for (var repeat = 0; repeat < Repeats && !_damaged.ContainsKey(file); repeat++)
        {
            await Task.Delay(FirstWait * (1 << repeat), time, token);
            try
            {
                await readAgain();
                return;
            }
            catch (FileFaultException)
            {
                if (!await CanReadAsync(control, bytes, token))
                    throw fault.Outage;
            }
        }

        _damaged[file] = true;
        throw VaultErrors.Damaged(this, file, $"the storage cannot read it ({fault.Reason.TrimEnd('.')})", fault);
    }

    /// <summary>Returns another pack that can be read now, or the config if the vault has no other pack.</summary>
    private async Task<VaultFileEntry?> FindControlAsync(VaultFile file, int bytes, CancellationToken token)
    {
        var packs = _controls ?? await inner.ListAsync(VaultFileKind.Pack, token).ToListAsync(token);
        var others = packs.Where(pack => pack.File != file && !_damaged.ContainsKey(pack.File));
        List<VaultFileEntry> largest = [.. others.OrderByDescending(pack => pack.Length).Take(Controls)];
        foreach (var control in largest.Count > 0 ? largest : [new(VaultFile.Config, 1)])
        {
            if (!await CanReadAsync(control, bytes, token))
                continue;
            _controls = largest.Count > 0 ? largest : null;
            return control;
        }

        _controls = null;
        return null;
    }

    private async Task<bool> CanReadAsync(VaultFileEntry control, int bytes, CancellationToken token)
    {
        try
        {
            // The page cache would answer for a disk that is gone.
            if (inner is DirectoryBackend directory)
                await directory.DropCacheAsync(control.File, token);
            await inner.ReadAsync(control.File, 0, new byte[Math.Min(bytes, control.Length)], token);
            return true;
        }
        catch (HoldfastException)
        {
            return false;
        }
    }
}
