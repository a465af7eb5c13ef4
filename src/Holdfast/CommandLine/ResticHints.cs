using System.CommandLine;

namespace Holdfast.Cli.CommandLine;

/// <summary>What to use instead of the restic commands and options that Holdfast lacks.</summary>
internal static class ResticHints
{
    private const string UseRestic = "Run restic for this. It works on the same vault.";

    public static string? ForCommand(string word) =>
        word switch
        {
            "repair" or "rebuild-index" =>
                "Use 'holdfast vault repair'. Unlike restic's, its steps are dry runs unless you add --apply.",
            "list" => "Use 'holdfast snapshots', 'holdfast vault key list' or, in a cluster, 'holdfast role list'.",
            "cache" => "The cache limits its own size. To clear it, delete ~/.cache/holdfast.",
            "rewrite" or "migrate" => UseRestic,
            "recover" => "For a vault, run restic's. For a cluster, use 'holdfast cluster recover'.",
            "generate" => "Use 'holdfast completion'. The package installs the man pages.",
            "self-update" => "Install a newer package. In a cluster, then run 'holdfast cluster upgrade'.",
            _ => null,
        };

    public static string? ForOption(Command command, string option) =>
        ArgumentOrder.Find(command, "--vault") is null ? null : ForOne(command.Name, option) ?? ForAny(option);

    private static string? ForAny(string option) =>
        option switch
        {
            "--cleanup-cache" => "Remove it: the cache limits its own size.",
            "--compression" => "Remove it: only backup, copy, forget and prune take it.",
            "--insecure-tls" => "Trust the server's certificate with --cacert FILE instead.",
            "--insecure-no-password" or "--from-insecure-no-password" or "--new-insecure-no-password" =>
                "A vault needs a password. Add one with 'restic key add --insecure-no-password'.",
            "--key-hint" or "--from-key-hint" => "Remove it: every key is tried.",
            "--pack-size" => "Remove it: new packs are always 16 MiB.",
            "--stuck-request-timeout" => "Stalled requests are retried. Limit the retries with --retry-timeout.",
            "--tls-client-cert" => "Client certificates are not supported. Use a user and password, or S3 keys.",
            "--no-extra-verify" or "--http-user-agent" or "--human-readable" => "Remove it: there is no equivalent.",
            "--repo2" or "--repository-file2" or "--password-file2" or "--password-command2" =>
                "Name the source with --from-repo and the destination with --repo.",
            _ => null,
        };

    private static string? ForOne(string command, string option) =>
        (command, option) switch
        {
            ("backup", "--group-by" or "-g") =>
                "The parent is the latest snapshot with the same host and paths. Choose another with --parent.",
            ("restore", "--exclude-file" or "--iexclude-file") => "Pass each pattern with --exclude or --iexclude.",
            ("restore", "--include-file" or "--iinclude-file") => "Pass each pattern with --include or --iinclude.",
            ("restore", "--exclude-xattr" or "--include-xattr") => "All extended attributes are restored.",
            ("forget", "--unsafe-allow-remove-all") => "Name the snapshots to remove by their IDs.",
            ("forget" or "prune", "--repack-smaller-than") => "Use --repack-small.",
            ("prune", "--unsafe-recover-no-free-space") => "On a full disk, use --max-repack-size 0.",
            ("snapshots", "--last") => "Use --latest 1.",
            ("stats", "--mode") => "Remove it: the output has both the restore size and the raw data size.",
            ("ls", "--ncdu" or "--sort" or "-s" or "--reverse") => "Process the output of --json or --long instead.",
            ("find", "--newest" or "-N" or "--oldest" or "-O" or "--reverse" or "-R") =>
                "Process the output of --json or --long instead.",
            ("find", "--blob" or "--tree" or "--pack" or "--show-pack-id") => UseRestic,
            ("mount", "--owner-root" or "--no-default-permissions" or "--path-template" or "--time-template") =>
                UseRestic,
            ("add" or "passwd", "--host" or "--user") => "Remove it: a key records the current user and host.",
            _ => null,
        };
}
