using System.Text.RegularExpressions;

namespace Holdfast.Management.Recoveries;

/// <summary>Rewrites the errors of a generated declaration with the keys of the request. Pure.</summary>
internal static partial class RecoveryErrors
{
    private static readonly Dictionary<string, string> RequestKeys = new()
    {
        ["type"] = "kind",
        ["state"] = "stateDirectory",
        ["snapshots"] = "snapshot",
        ["iqn"] = "iscsi.iqn",
        ["address"] = "iscsi.address",
        ["port"] = "iscsi.port",
        ["chap-user"] = "iscsi.chapUser",
        ["chap-secret-file"] = "iscsi.chapSecretFile",
        ["allow-initiators"] = "iscsi.allowInitiators",
        ["no-auth"] = "iscsi.noAuth",
        ["no-auth: yes"] = "iscsi.noAuth: true",
        ["firmware"] = "vm.firmware",
        ["memory"] = "vm.memory",
        ["cpus"] = "vm.cpus",
        ["network"] = "vm.network",
    };

    public static HoldfastException Translate(HoldfastException error)
    {
        if (error.Details?.InvalidKeys?.Select(Translate).ToList() is not { } keys)
            return RecoveryDeclaration.Invalid(error.Message);
        var message = string.Join(' ', keys.Select(one => $"{one.Key}: {one.Message}"));
        return RecoveryDeclaration.Invalid(message, new(InvalidKeys: keys));
    }

    private static InvalidKey Translate(InvalidKey problem) =>
        new(ResourceKey().Replace(problem.Key, RequestKeyOf), MentionedKey().Replace(problem.Message, RequestKeyOf));

    private static string RequestKeyOf(Match match) =>
        RequestKeys.GetValueOrDefault(match.Groups["key"].Value, match.Groups["key"].Value);

    [GeneratedRegex(@"^roles\.\S+\.resources\.[a-z]+\.(?<key>[a-z-]+)")]
    private static partial Regex ResourceKey();

    // Only respells released keys for the reader. Nothing depends on a match.
    [GeneratedRegex(@"(?<= )(?<key>chap-user|chap-secret-file|no-auth: yes)\b")]
    private static partial Regex MentionedKey();
}
