using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Cluster.Roles;

namespace Holdfast.Contracts.Policies;

/// <summary>
/// Marks a job with a digest of what its policy wrote. A job that still matches it has not been edited, so the policy
/// may update it without asking. Whether the job is stopped is no part of it (ADR 162). Pure.
/// </summary>
public static class JobDigest
{
    private const int Bytes = 8;

    private static readonly string[] Marks = [PolicyJobKeys.Digest, PolicyJobKeys.RegisteredVault];

    public static string Of(RoleSpec role)
    {
        var keys = KeysOf(Remove(role)).OrderBy(key => key.Key, StringComparer.Ordinal);
        string[] lines =
        [
            .. keys.Select(key => $"{key.Key}={Describe(key.Value)}"),
            string.Join(' ', role.PossibleOwners),
            string.Join(' ', role.PreferredOwners),
            string.Join(' ', role.Affinity.Select(affinity => $"{affinity.Role}:{affinity.Required}")),
        ];
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines)));
        return Convert.ToHexStringLower(hash.AsSpan(0, Bytes));
    }

    public static bool IsIntact(RoleSpec role) =>
        KeysOf(role).GetValueOrDefault(PolicyJobKeys.Digest)?.Text == Of(role);

    /// <summary>A job of an earlier release has no digest, so it is neither intact nor known to be edited.</summary>
    public static bool IsEdited(RoleSpec role) => KeysOf(role).ContainsKey(PolicyJobKeys.Digest) && !IsIntact(role);

    public static RoleSpec Add(RoleSpec role) =>
        WithKeys(role, KeysOf(role).SetItem(PolicyJobKeys.Digest, PropertyValue.Of(Of(role))));

    /// <summary>Returns a job without the keys that only describe its state.</summary>
    public static RoleSpec Remove(RoleSpec role) =>
        Marks.Any(KeysOf(role).ContainsKey) ? WithKeys(role, KeysOf(role).RemoveRange(Marks)) : role;

    public static ImmutableSortedDictionary<string, PropertyValue> KeysOf(RoleSpec role) =>
        PolicyJobKeys.JobOf(role)?.Properties ?? ImmutableSortedDictionary<string, PropertyValue>.Empty;

    public static RoleSpec WithKeys(RoleSpec role, ImmutableSortedDictionary<string, PropertyValue> keys) =>
        PolicyJobKeys.JobOf(role) is { } job
            ? role with
            {
                Resources = role.Resources.Replace(job, job with { Properties = keys }),
            }
            : role;

    private static string Describe(PropertyValue value) =>
        value.Text
        ?? string.Join('\0', value.Items ?? [.. value.Entries!.Select(entry => $"{entry.Key}\t{entry.Value}")]);
}
