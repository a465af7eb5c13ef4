using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;

namespace Holdfast.Sync.Accounts;

/// <summary>
/// Gives each account of a session one number, so that entries of different machines compare as numbers (ADR 190). An
/// account is its name, or its ID if it has none. It gets the ID that it was first seen with, unless that is taken.
/// </summary>
internal sealed class AccountTable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<SyncAccount, uint> _numbers = [];
    private readonly Dictionary<(bool IsGroup, uint Number), SyncAccount> _accounts = [];
    private readonly AccessOverride _fixed;
    private uint _spare = 0xF000_0000;

    /// <param name="fixedIds">The IDs that the destination gets whatever their names are.</param>
    public AccountTable(AccessOverride? fixedIds) => _fixed = fixedIds ?? new();

    /// <summary>Gets or sets whether names are ignored. It must not change once an entry was read.</summary>
    public bool UsesNumbers { get; set; }

    /// <summary>Gets whether an account has been seen with two IDs, or an ID with two accounts.</summary>
    public bool HasSeenDifference { get; private set; }

    public bool IsFixed(bool isGroup, uint id) => id == (isGroup ? _fixed.Gid : _fixed.Uid);

    /// <param name="account">An account with its ID on some machine.</param>
    public uint NumberOf(SyncAccount account)
    {
        var (key, id) = (account.Name is null ? account : account with { Id = null }, account.Id!.Value);
        if (UsesNumbers)
            return id;
        lock (_gate)
        {
            if (!_numbers.TryGetValue(key, out var number))
            {
                for (number = id; _accounts.ContainsKey((key.IsGroup, number)) || IsFixed(key.IsGroup, number); )
                    number = _spare++;
                (_numbers[key], _accounts[(key.IsGroup, number)]) = (number, account);
            }

            HasSeenDifference |= number != id;
            return number;
        }
    }

    /// <summary>Returns the account with the ID that it was first seen with.</summary>
    public SyncAccount AccountOf(bool isGroup, uint number)
    {
        lock (_gate)
            return _accounts.GetValueOrDefault((isGroup, number), new(isGroup, number, null));
    }
}
