using System.Security.Cryptography;
using System.Text;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Coverage;

/// <summary>The policy that <c>holdfast coverage protect</c> creates. Pure.</summary>
internal static class ProtectionPolicy
{
    private const int HashDigits = 6;

    /// <summary>Items with the same selection, such as the disks of a role, get the same policy.</summary>
    public static Policy For(DataItem item, string vault, bool asRoot)
    {
        var selection = string.Join(
            '\n',
            item.Selection.Select(thing => $"{thing.Kind} {thing.Name} {thing.Node} {thing.With}")
        );
        return new()
        {
            Name = ShortName(Path.GetFileName(item.Selection[0].Name.TrimEnd('/', '*')), $"{selection}\n{vault}"),
            Description = "Created by 'holdfast coverage protect'.",
            User = asRoot ? "root" : null,
            Things = [.. item.Selection],
            Vaults = [vault],
            Schedule = new() { When = "every 24h" },
        };
    }

    /// <summary>A valid policy name that begins like a label and is determined by a key.</summary>
    public static string ShortName(string label, string key)
    {
        var letters = label.ToLowerInvariant().Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-');
        var prefix = string.Concat(letters.Take(Policy.LongestName - HashDigits - 1)).Trim('-');
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))[..HashDigits];
        return $"{(prefix.Length == 0 ? "item" : prefix)}-{hash}";
    }
}
