using System.Collections.Concurrent;
using Holdfast.Linux.Accounts;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Finds this machine's IDs for a snapshot's accounts, by name. Others keep their numbers.</summary>
/// <param name="find">Returns the ID that an account's name has here.</param>
public sealed class AccountMap(SnapshotFacts facts, Func<RecordedAccount, uint?> find)
{
    private readonly ConcurrentDictionary<RecordedAccount, uint?> _found = [];
    private readonly ILookup<(bool, uint), string> _aclNames = facts.AclAccounts.ToLookup(
        account => (account.IsGroup, account.Id),
        account => account.Name
    );

    public AccountMap(SnapshotFacts facts)
        : this(facts, one => one.IsGroup ? Account.IdOfGroup(one.Name) : Account.Find(one.Name)?.UserId) { }

    /// <summary>Gets the accounts that were asked for and have no name, or whose name this machine lacks.</summary>
    public IEnumerable<RecordedAccount> Unmapped => _found.Where(one => one.Value is null).Select(one => one.Key);

    /// <summary>Gets the accounts that were asked for and have another ID here.</summary>
    public IEnumerable<(RecordedAccount Account, uint Id)> Changed =>
        from one in _found
        where one.Value is { } id && id != one.Key.Id
        select (one.Key, one.Value!.Value);

    /// <summary>Returns the node with the owner, group and ACLs that it gets here.</summary>
    public Node Apply(Node node)
    {
        var (user, group) = (IdOf(new(false, node.Uid, node.User)), IdOf(new(true, node.Gid, node.Group)));
        return (user, group, node.ExtendedAttributes.Count) == (node.Uid, node.Gid, 0)
            ? node
            : node with
            {
                Uid = user,
                Gid = group,
                ExtendedAttributes = [.. node.ExtendedAttributes.Select(one => AclAccounts.Map(one, IdInAcl))],
            };
    }

    /// <summary>Returns a warning about the <see cref="Unmapped"/> accounts of some maps; null without any.</summary>
    public static string? DescribeUnmapped(IEnumerable<AccountMap> maps)
    {
        var accounts = maps.SelectMany(map => map.Unmapped).Distinct().OrderBy(one => (one.IsGroup, one.Id));
        var names = accounts.Select(one => $"{one.Kind} {(one.Name == "" ? $"{one.Id}" : $"{one.Name} ({one.Id})")}");
        return names.Any()
            ? $"These keep their numbers, because the snapshot has no name for them or this machine lacks it: "
                + $"{List(names)}. Any account that has such a number here gets access to their files."
            : null;
    }

    /// <summary>Lists the <see cref="Changed"/> accounts of some maps; null without any.</summary>
    public static string? ListChanged(IEnumerable<AccountMap> maps)
    {
        var changes = maps.SelectMany(map => map.Changed).Distinct().OrderBy(one => (one.Account.IsGroup, one.Id));
        var names = changes.Select(one => $"{one.Account.Kind} {one.Account.Name} ({one.Account.Id}, now {one.Id})");
        return names.Any() ? List(names) : null;
    }

    /// <summary>
    /// Lists the accounts that were asked for and whose numbers are other accounts here; null without any.
    /// </summary>
    /// <param name="isSameMachine">Whether a number without a name means here what it meant in the backup.</param>
    public string? DescribeConflicts(bool isSameMachine)
    {
        const uint Nobody = 65534; // Distributions give it different names.
        var conflicts =
            from found in _found.OrderBy(one => (one.Key.IsGroup, one.Key.Id))
            let account = found.Key
            where found.Value != account.Id && account.Id != Nobody && !(isSameMachine && account.Name == "")
            let here = account.IsGroup ? Account.NameOfGroup(account.Id) : Account.NameOfUser(account.Id)
            where here is not null
            select $"{account.Kind} {account.Id} was {(account.Name == "" ? "unnamed" : account.Name)} and is "
                + $"{here} here";
        return conflicts.Any() ? List(conflicts) : null;
    }

    private static string List(IEnumerable<string> names)
    {
        const int MostNamed = 30;
        var more = names.Count() - MostNamed;
        return ControlCharacters.EscapeLine(string.Join(", ", names.Take(MostNamed)))
            + (more > 0 ? $" and {more} more" : "");
    }

    private uint IdInAcl(bool isGroup, uint id) => IdOf(new(isGroup, id, _aclNames[(isGroup, id)].FirstOrDefault("")));

    // Root has the same ID everywhere, also in a snapshot without names.
    private uint IdOf(RecordedAccount account) =>
        account.Id == 0 ? 0 : _found.GetOrAdd(account, one => one.Name == "" ? null : find(one)) ?? account.Id;
}
