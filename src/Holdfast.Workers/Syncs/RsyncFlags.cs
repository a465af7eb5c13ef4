using Holdfast.Sync.Permissions;
using Holdfast.Sync.Selecting;

namespace Holdfast.Workers.Syncs;

/// <summary>rsync's flags that say what a copy preserves.</summary>
/// <param name="isGiven">Whether the command has the option with this long name.</param>
internal sealed class RsyncFlags(Func<string, bool> isGiven)
{
    public const string Archive = "--archive";
    public const string DeleteAfter = "--delete-after";

    private const string Accepted = " Accepted for rsync's sake.";

    private static readonly (string Name, string Help, string[] Aliases)[] Attributes =
    [
        ("--links", "Copy symlinks. Without -a, any of -lptgoD turns off those of -lpgo that are missing.", ["-l"]),
        ("--perms", "Copy permissions. See --links.", ["-p"]),
        ("--times", "Modification times are always copied. See --links.", ["-t"]),
        ("--group", "Copy groups. See --links.", ["-g"]),
        ("--owner", "Copy owners. See --links.", ["-o"]),
        ("--devices", "Devices, FIFOs and sockets are skipped with a warning. See --links.", ["-D"]),
    ];

    public static IReadOnlyList<(string Name, string Help, string[] Aliases)> All { get; } =
    [
        (Archive, "As in rsync, copy a SOURCE without a trailing slash into DEST as a directory.", ["-a"]),
        .. Attributes,
        ("--compress", "Compression is automatic." + Accepted, ["-z"]),
        ("--hard-links", "Hard links are always kept." + Accepted, ["-H"]),
        ("--acls", "ACLs are copied with the permissions." + Accepted, ["-A"]),
        ("--xattrs", "Extended attributes are always copied." + Accepted, ["-X"]),
        ("--partial", "Interrupted transfers always resume." + Accepted, []),
        (DeleteAfter, "The same as --delete.", []),
    ];

    public bool IsRecursive => isGiven(Archive) || isGiven("--recursive");

    /// <summary>Gets whether the command says what to preserve. One that does not preserves everything.</summary>
    public bool NamesAttributes => isGiven(Archive) || Array.Exists(Attributes, flag => isGiven(flag.Name));

    /// <param name="uid">The owner in <c>--chown</c>.</param>
    public TransferRules ToRules(PathSelection selection, uint? uid, uint? gid)
    {
        var copiesMode = !isGiven("--no-perms") && (Preserves("--perms") || isGiven("--acls"));
        return new(selection)
        {
            SkipsSymlinks = !Preserves("--links"),
            Access = new(
                uid ?? (Preserves("--owner") ? null : AccessOverride.Unchanged),
                gid ?? (Preserves("--group") ? null : AccessOverride.Unchanged),
                copiesMode ? null : AccessOverride.ReadUmask()
            ),
        };
    }

    private bool Preserves(string flag) => !NamesAttributes || isGiven(Archive) || isGiven(flag);
}
