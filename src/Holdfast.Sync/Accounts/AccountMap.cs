using System.Collections.Concurrent;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Accounts;

/// <summary>What is known of one machine's accounts: its IDs for the session's numbers, and the reverse.</summary>
/// <param name="isDestination">Whether the IDs that the table fixes are this machine's.</param>
internal sealed class AccountMap(ISyncEndpoint endpoint, AccountTable table, bool isDestination)
{
    private readonly ConcurrentDictionary<(bool IsGroup, uint Id), uint> _numbers = [];
    private readonly ConcurrentDictionary<(bool IsGroup, uint Number), uint?> _ids = [];

    public uint ToSession(bool isGroup, uint id) => IsLiteral(isGroup, id) ? id : _numbers[(isGroup, id)];

    /// <summary>Returns null if the name is missing here, or if a nameless ID is an account here.</summary>
    public uint? ToLocal(bool isGroup, uint number) => IsLiteral(isGroup, number) ? number : _ids[(isGroup, number)];

    public bool HasAll(EntryMetadata wanted) =>
        wanted.Attributes.Count == 0
            ? ToLocal(false, wanted.Uid) is not null && ToLocal(true, wanted.Gid) is not null
            : AccountIds.Of(wanted).All(one => ToLocal(one.IsGroup, one.Id) is not null);

    /// <summary>Prepares <see cref="ToSession"/> for the IDs in this machine's metadata.</summary>
    public async Task LearnIdsAsync(IEnumerable<EntryMetadata> metadata, CancellationToken cancellationToken)
    {
        var unknown = Unknown(metadata, _numbers);
        var answers = await AskAsync(
            unknown.Select(one => new SyncAccount(one.IsGroup, one.Id, null)),
            cancellationToken
        );
        foreach (var ((isGroup, id), answer) in unknown.Zip(answers))
            _numbers[(isGroup, id)] = table.NumberOf(new(isGroup, id, answer.Name));
    }

    /// <summary>Prepares <see cref="ToLocal"/> for the numbers in the session's metadata.</summary>
    public async Task LearnNumbersAsync(IEnumerable<EntryMetadata> metadata, CancellationToken cancellationToken)
    {
        var unknown = Unknown(metadata, _ids);
        var ids = await FindAsync(unknown.ConvertAll(one => table.AccountOf(one.IsGroup, one.Id)), cancellationToken);
        foreach (var (number, id) in unknown.Zip(ids))
            _ids[number] = id;
    }

    /// <summary>Returns this machine's ID for each account of another one.</summary>
    public async Task<List<uint?>> FindAsync(List<SyncAccount> accounts, CancellationToken cancellationToken)
    {
        var questions = accounts.Select(account => account.Name is null ? account : account with { Id = null });
        return
        [
            .. accounts.Zip(await AskAsync(questions, cancellationToken), (asked, found) =>
                asked.Name is null && found.Name is not null ? null : found.Id
            ),
        ];
    }

    private bool IsLiteral(bool isGroup, uint id) =>
        table.UsesNumbers || AccountIds.IsUniversal(id) || (isDestination && table.IsFixed(isGroup, id));

    private List<(bool IsGroup, uint Id)> Unknown<T>(
        IEnumerable<EntryMetadata> all,
        ConcurrentDictionary<(bool, uint), T> known
    )
    {
        HashSet<(bool IsGroup, uint Id)> used = [];
        foreach (var metadata in all)
        {
            used.Add((false, metadata.Uid));
            used.Add((true, metadata.Gid));
            if (metadata.Attributes.Count > 0)
                used.UnionWith(AccountIds.Of(metadata));
        }

        return [.. used.Where(one => !IsLiteral(one.IsGroup, one.Id) && !known.ContainsKey(one))];
    }

    private async Task<List<SyncAccount>> AskAsync(IEnumerable<SyncAccount> questions, CancellationToken stop)
    {
        List<SyncAccount> answers = [];
        foreach (var batch in questions.Chunk(ISyncEndpoint.MaxBatch))
            answers.AddRange(await endpoint.FindAccountsAsync(batch, stop));
        return answers;
    }
}
