using System.CommandLine;
using Holdfast.Protection.Restores;

namespace Holdfast.Cli.Vaults;

/// <summary><c>restore --overwrite</c>, with restic's values.</summary>
internal sealed class OverwriteOption : Option<string?>
{
    public OverwriteOption()
        : base("--overwrite")
    {
        Description =
            "Which existing files to overwrite: always (the default) compares their content, if-changed skips those with "
            + "the same size and modification time, if-newer those that are not older, and never all of them.";
        HelpName = "always|if-changed|if-newer|never";
        AcceptOnlyFromAmong("always", "if-changed", "if-newer", "never");
    }

    public static OverwriteMode Parse(string? value) =>
        value switch
        {
            "if-changed" => OverwriteMode.IfChanged,
            "if-newer" => OverwriteMode.IfNewer,
            "never" => OverwriteMode.Never,
            _ => OverwriteMode.Always,
        };
}
