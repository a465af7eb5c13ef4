using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Retention;

namespace Holdfast.Management.Coverage;

/// <summary>The policy that <c>holdfast coverage protect</c> creates. Pure.</summary>
internal static class ProtectionPolicy
{
    public const string KeepWithin = "30d";
    public const string Description = "Created by 'holdfast coverage protect'.";
    private const int HashDigits = 6;

    /// <summary>Items with the same selection, such as the disks of a role, get the same policy.</summary>
    public static Policy For(DataItem item, PolicyVault vault, bool asRoot)
    {
        var selection = string.Join(
            '\n',
            item.Selection.Select(thing => $"{thing.Kind} {thing.Name} {thing.Node} {thing.With}")
        );
        var hasWal = item.Selection is [{ Kind: ThingKind.Database, Server: null }];

        // Pruning and checking must run where the directory is.
        var node = VaultPlace.IsOnServer(vault.Location) ? null : vault.Node ?? item.Node;
        return new()
        {
            Name = ShortName(Path.GetFileName(item.Selection[0].Name.TrimEnd('/', '*')), $"{selection}\n{vault.Name}"),
            Description = Description,
            User = asRoot ? "root" : null,
            Things = [.. item.Selection],
            Vaults = [vault.Name],
            Schedule = new() { When = "every 24h", Required = node is null ? [] : [node] },
            Retention = new()
            {
                Keep = ImmutableSortedDictionary<string, string>.Empty.Add("within", KeepWithin),
                Delay = UndoPeriod.Default,
            },
            Rpo = hasWal ? TimeSpan.FromMinutes(15) : TimeSpan.FromHours(36),
        };
    }

    /// <summary>Why the policy must be created without retention; null if it can have it.</summary>
    /// <param name="pruned">The hosts whose snapshots its retention would select.</param>
    /// <param name="present">The hosts that have snapshots in the vault, or a job that writes there.</param>
    public static string? RetentionObstacle(
        IEnumerable<string?> pruned,
        IEnumerable<string?> present,
        StoragePlace vault,
        bool needsApproval
    ) =>
        needsApproval ? "setting retention needs a second person's approval"
        : vault.Immutable == true ? "the vault is append-only"
        : pruned.Intersect(present).Any() ? "retention would also delete backups that this policy did not make"
        : null;

    /// <summary>A valid policy name that begins like a label and is determined by a key.</summary>
    public static string ShortName(string label, string key)
    {
        var letters = label.ToLowerInvariant().Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-');
        var prefix = string.Concat(letters.Take(Policy.LongestName - HashDigits - 1)).Trim('-');
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..HashDigits];
        return $"{(prefix.Length == 0 ? "item" : prefix)}-{hash}";
    }
}
