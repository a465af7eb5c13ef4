using System.Text.RegularExpressions;
using Holdfast.Agent.Resources;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration.Secrets;

namespace Holdfast.Agent.LogQueries;

/// <summary>Finds the text that a role's programs may print but nobody may read: what <see cref="RoleMask"/> hides.</summary>
internal static partial class RoleSecrets
{
    private const int LongestCommonPath = 8;

    /// <summary>Returns what to show instead of each value.</summary>
    public static async Task<Dictionary<string, string>> FindAsync(
        RoleSpec role,
        OpenSecret open,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, string> found = [];
        foreach (var (resource, masked) in role.Resources.Zip(RoleMask.Of(role).Resources))
        {
            foreach (var (name, secret) in EnvironmentValues.ReferencesOf(resource))
                AddVariable(name, await open(secret, cancellationToken) ?? "", mayBeSecret: true);
            foreach (var (name, value) in EnvironmentValues.LiteralsOf(resource))
                AddVariable(name, value, SecretText.MayBeSecret(name, value));
            foreach (var hidden in TextsOf(resource).Zip(TextsOf(masked), HiddenParts).SelectMany(parts => parts))
                Add(hidden, SecretText.Masked);
        }

        return found;

        void AddVariable(string name, string value, bool mayBeSecret)
        {
            if (mayBeSecret)
                Add(value, $"${{{name}}}");

            // Even a plain word is hidden where a program prints its environment.
            if (value.Length > 0 && !found.ContainsKey(value) && !value.Contains('\n', StringComparison.Ordinal))
                found.TryAdd($"{name}={value}", $"{name}=${{{name}}}");
        }

        void Add(string value, string replacement)
        {
            foreach (var line in value.Split('\n', StringSplitOptions.TrimEntries))
            {
                var parts = HiddenParts(line, SecretText.Mask(line)).Append(line);
                foreach (var part in parts.Where(part => part.Length >= LogMask.ShortestValue))
                {
                    foreach (var spelling in SecretSpellings.Of(part))
                        found.TryAdd(spelling, replacement);
                }
            }
        }
    }

    private static IEnumerable<string> TextsOf(ResourceSpec resource) =>
        resource
            .Properties.Where(property => property.Key != EnvironmentValues.Key)
            .Select(property => property.Value)
            .SelectMany(value => value.Entries?.Values ?? value.Items?.AsEnumerable() ?? [value.Text ?? ""])
            .Concat(
                resource
                    .Probes.Append(resource.Idle)
                    .OfType<ProbeSpec>()
                    .SelectMany(probe => probe.Command.Append(probe.Target ?? ""))
            );

    private static IEnumerable<string> HiddenParts(string text, string masked)
    {
        if (text == masked)
            return [];
        var pattern = string.Join("(.+?)", masked.Split(SecretText.Masked).Select(Regex.Escape));
        var match = Regex.Match(text, $@"^{pattern}\z", RegexOptions.Singleline);
        return match.Groups.Values.Skip(1).Select(group => WithServer(text, group).Trim('"', '\''));
    }

    // Any URL's path may be a credential, but hiding "status" or "health" everywhere would garble the log.
    private static string WithServer(string text, Group hidden) =>
        hidden.Value.All(char.IsAsciiLetterLower) && hidden.Length <= LongestCommonPath
            ? ServerAtEnd().Match(text[..hidden.Index]).Value + hidden.Value
            : hidden.Value;

    [GeneratedRegex(@"(?<=://|@)[^/@\s]+/\z")]
    private static partial Regex ServerAtEnd();
}
