using System.Collections.Concurrent;
using Holdfast.Linux.Accounts;

namespace Holdfast.Protection.Scanning;

/// <summary>Names of users and groups, each asked for once: the answer may come from a directory server.</summary>
internal sealed class AccountNames
{
    private readonly ConcurrentDictionary<uint, string> _users = [];
    private readonly ConcurrentDictionary<uint, string> _groups = [];

    /// <summary>A user's name, empty when there is none.</summary>
    public string User(uint id) => _users.TryGetValue(id, out var name) ? name : _users.GetOrAdd(id, static id => Account.NameOfUser(id) ?? "");

    /// <summary>A group's name, empty when there is none.</summary>
    public string Group(uint id) => _groups.TryGetValue(id, out var name) ? name : _groups.GetOrAdd(id, static id => Account.NameOfGroup(id) ?? "");
}
