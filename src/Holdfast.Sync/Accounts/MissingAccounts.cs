using Holdfast.Sync.Model;

namespace Holdfast.Sync.Accounts;

/// <summary>The accounts for which an index has substitutes, stored as a cursor after the format (1).</summary>
internal sealed class MissingAccounts(ISyncEndpoint endpoint)
{
    private const string Key = "missing-accounts";
    private const byte Format = 1;

    // So many always fit into a cursor. Any of them that is created starts the repair of all entries.
    private const int MostListed = 3000;

    private readonly HashSet<SyncAccount> _accounts = [];
    private Task _saving = Task.CompletedTask;

    public async Task<List<SyncAccount>> LoadAsync(CancellationToken cancellationToken)
    {
        var stored = await endpoint.ReadCursorAsync(Key, cancellationToken);
        using var reader = new BinaryReader(new MemoryStream(stored.ToArray()));
        lock (_accounts)
        {
            if (reader.BaseStream.ReadByte() == Format)
                _accounts.UnionWith(Substitute.ReadAccounts(reader));
            return [.. _accounts];
        }
    }

    public Task AddAsync(IReadOnlySet<SyncAccount> accounts, CancellationToken cancellationToken)
    {
        lock (_accounts)
        {
            if (accounts.All(_accounts.Contains))
                return Task.CompletedTask;
            _accounts.UnionWith(accounts);
            return _saving = SaveAsync(_saving, cancellationToken);
        }
    }

    public Task RemoveAsync(IEnumerable<SyncAccount> accounts, CancellationToken cancellationToken)
    {
        lock (_accounts)
        {
            _accounts.ExceptWith(accounts);
            return _saving = SaveAsync(_saving, cancellationToken);
        }
    }

    // One after the other, so that an older list never replaces a newer one.
    private async Task SaveAsync(Task previous, CancellationToken cancellationToken)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(Format);
        Substitute.WriteAccounts(writer, _accounts.Take(MostListed));
        await Task.WhenAny(previous);
        await endpoint.WriteCursorAsync(Key, stream.ToArray(), cancellationToken);
    }
}
