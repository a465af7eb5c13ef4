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

    /// <param name="error">A heading, then one problem on each line.</param>
    public static HoldfastException Translate(HoldfastException error)
    {
        var problems = string.Join(' ', error.Message.Split('\n', StringSplitOptions.TrimEntries).Skip(1));
        return problems.Length == 0 ? error : RecoveryDeclaration.Invalid(Key().Replace(problems, RequestKeyOf));
    }

    private static string RequestKeyOf(Match match) =>
        RequestKeys.GetValueOrDefault(match.Groups["key"].Value, match.Groups["key"].Value);

    // A key with its position and path, or one that a sentence mentions.
    [GeneratedRegex(
        @"(declaration[:0-9]* )?roles\.\S+\.resources\.[a-z]+\.(?<key>[a-z-]+)"
            + @"|(?<= )(?<key>chap-user|chap-secret-file|no-auth: yes)\b"
    )]
    private static partial Regex Key();
}
