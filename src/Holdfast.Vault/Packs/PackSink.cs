using System.Runtime.ExceptionServices;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Indexes;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Packs;

/// <summary>Gathers blobs into packs, writes full ones in the background and lists them in index files. Thread safe.</summary>
/// <remarks>Once a write has failed nothing more is taken: a backup that lost a pack is lost, and must hear of it before it writes its snapshot.</remarks>
internal sealed class PackSink : IAsyncDisposable
{
    private const int SmallBlobBytes = 64 * 1024;

    private readonly IVaultBackend _backend;
    private readonly MasterKey _key;
    private readonly BlobCodec _codec;
    private readonly VaultIndex _index;
    private readonly IndexSaver _saver;
    private readonly Reservations _reservations;
    private readonly OpenPack _data;
    private readonly OpenPack _trees;
    private readonly Lock _lock = new();
    private readonly HashSet<Task> _uploads = [];
    private readonly CancellationTokenSource _lifetime = new();
    private readonly SemaphoreSlim _sealing = new(Environment.ProcessorCount);
    private ExceptionDispatchInfo? _failure;

    public PackSink(IVaultBackend backend, MasterKey key, BlobCodec codec, VaultIndex index, IndexSaver saver, int uploads)
    {
        _backend = backend;
        _key = key;
        _codec = codec;
        _index = index;
        _saver = saver;
        _reservations = new(index);
        // One is being filled, the others are being written.
        _data = new(new(1 + uploads));
        _trees = new(new(2));
    }

    public PackConfirmation? Confirmation { get; set; }

    /// <summary>Stores a blob unless the index has it, or another call stores it: hashes, compresses and seals on the caller's thread.</summary>
    /// <remarks>Whoever stores it: when this ends, the next flush writes it. So it waits for another call that is still at work on it, and takes over what that one gives up.</remarks>
    public ValueTask<SavedBlob> SaveAsync(BlobKind kind, ReadOnlyMemory<byte> content, CancellationToken token) =>
        SaveAsync(kind, BlobId.Of(content.Span), content, isLog: false, token);

    /// <summary>Stores a blob that the caller has hashed.</summary>
    /// <param name="isLog">Whether to compress it with the parameters for a database's log.</param>
    /// <param name="compressed">The content, if the caller has it compressed.</param>
    public async ValueTask<SavedBlob> SaveAsync(
        BlobKind kind, BlobId id, ReadOnlyMemory<byte> content, bool isLog, CancellationToken cancellationToken,
        ReadOnlyMemory<byte> compressed = default)
    {
        _failure?.Throw();
        if (Confirmation is { IsActive: true } packs) await packs.ConfirmAsync(kind, id, cancellationToken);
        while (!_reservations.TryReserve(kind, id, out var inPack))
        {
            if (await inPack.WaitAsync(cancellationToken)) return new(id, IsNew: false, AddedBytes: 0);
            _failure?.Throw();
        }

        try
        {
            // A small blob takes less time to seal than to wait for a turn, and little memory.
            if (content.Length < SmallBlobBytes)
                return new(id, IsNew: true, await AppendOwnAsync(kind, id, Seal(), cancellationToken));

            // No more at once than there are processors: each takes memory for a compressed blob, and more would be no faster.
            await _sealing.WaitAsync(cancellationToken);
            try
            {
                return new(id, IsNew: true, await AppendOwnAsync(kind, id, Seal(), cancellationToken));
            }
            finally
            {
                _sealing.Release();
            }
        }
        catch
        {
            _reservations.Abandon(kind, id);
            throw;
        }

        SealedBlob Seal() =>
            compressed.IsEmpty
                ? _codec.Seal(kind, content.Span, isLog)
                : _codec.SealCompressed(compressed.Span, content.Length);
    }

    private async ValueTask<int> AppendOwnAsync(
        BlobKind kind, BlobId id, SealedBlob blob, CancellationToken cancellationToken)
    {
        try
        {
            await AppendAsync(kind, id, blob, cancellationToken);
            return blob.Length;
        }
        finally
        {
            blob.Return();
        }
    }

    /// <summary>Takes a blob that was reserved. Waits while as many packs as allowed are being written.</summary>
    private async ValueTask AppendAsync(BlobKind kind, BlobId id, SealedBlob blob, CancellationToken cancellationToken)
    {
        var open = kind == BlobKind.Tree ? _trees : _data;
        await open.Gate.WaitAsync(cancellationToken);
        try
        {
            if (open.Pack is { } full && !full.HasRoomFor(blob.Length)) Upload(open);
            open.Pack ??= new(await open.Buffers.RentAsync(PackBuilder.BytesFor(blob.Length), cancellationToken));
            _failure?.Throw(); // It may be what gave the buffer back.
            open.Pack.Append(kind, id, blob.Box, blob.UncompressedLength);
            _reservations.Append(kind, id);
            if (open.Pack.IsFull) Upload(open);
        }
        finally
        {
            open.Gate.Release();
        }
    }

    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        foreach (var open in (OpenPack[])[_data, _trees])
        {
            await open.Gate.WaitAsync(cancellationToken);
            if (open.Pack is { IsEmpty: false }) Upload(open);
            open.Gate.Release();
        }

        Task[] running;
        lock (_lock) running = [.. _uploads];
        await Task.WhenAll(running).WaitAsync(cancellationToken);
        _failure?.Throw();
        await _saver.SaveAsync(cancellationToken);
        if (Confirmation is { } confirmation) await confirmation.RecordAsync(cancellationToken);
    }

    public Task IndexUploadedAsync(CancellationToken cancellationToken) => _saver.SaveAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _lifetime.CancelAsync();
        Task[] running;
        lock (_lock) running = [.. _uploads];
        await Task.WhenAll(running);
        _lifetime.Dispose();
        _sealing.Dispose();
        _saver.Dispose();
        _data.Buffers.Dispose();
        _trees.Buffers.Dispose();
    }

    private void Upload(OpenPack open)
    {
        var pack = open.Pack!;
        open.Pack = null;
        // Not on the caller's thread: the name is a hash over the whole pack.
        var upload = Task.Run(() => UploadAsync(pack, open.Buffers), CancellationToken.None);
        lock (_lock) _uploads.Add(upload);
        upload.ContinueWith(Forget, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    private void Forget(Task upload)
    {
        lock (_lock) _uploads.Remove(upload);
    }

    private async Task UploadAsync(PackBuilder builder, PackBuffers buffers)
    {
        try
        {
            if (_failure is not null) return;
            var pack = builder.Finish(_key);
            if (pack.Blobs[0].Kind == BlobKind.Tree) _index.ExpectTrees(pack.Name);
            await _backend.SaveAsync(new(VaultFileKind.Pack, pack.Name.ToString()), pack.Content, _lifetime.Token);
            _index.Add(pack.Blobs);
            _reservations.Settle(pack.Blobs);
            await _saver.AddAsync(pack.Blobs, _lifetime.Token);
        }
        catch (Exception failed)
        {
            // Whatever it was: the next save and the flush throw it.
            Fail(failed);
        }
        finally
        {
            buffers.Return(builder.Buffer);
        }
    }

    private void Fail(Exception failure) => Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(failure), null);

    private sealed class OpenPack(PackBuffers buffers)
    {
        public PackBuffers Buffers => buffers;

        public SemaphoreSlim Gate { get; } = new(1);

        public PackBuilder? Pack { get; set; }
    }
}
