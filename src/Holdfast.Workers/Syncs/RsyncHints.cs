namespace Holdfast.Workers.Syncs;

/// <summary>What to use instead of the rsync options that <c>holdfast sync run</c> lacks.</summary>
internal static class RsyncHints
{
    /// <summary>Returns null if rsync has no such option either, or only a rare one.</summary>
    public static string? ForOption(string option) =>
        option switch
        {
            "--link-dest" or "--compare-dest" or "--copy-dest" =>
                "For dated copies that share unchanged data, use: holdfast backup --vault DEST SOURCE",
            "-b" or "--backup" or "--backup-dir" or "--suffix" =>
                "Remove it: old files are kept for --keep-days. To list them, use: holdfast sync undo DEST",
            "-c" or "--checksum" or "-I" or "--ignore-times" or "--size-only" or "--modify-window" =>
                "Remove it: changed files are compared by content. To verify a copy, use: "
                    + "diff -r -x .holdfast SOURCE DEST",
            "--del" or "--delete-before" or "--delete-during" or "--delete-delay" or "--force" =>
                "Use: holdfast sync run -a --delete SOURCE DEST",
            "--delete-excluded" => "Use: holdfast sync run -a --delete --filter 'hide PATTERN' SOURCE DEST",
            "--max-delete" => "Use: holdfast sync run -a --delete --max-deletions N SOURCE DEST",
            "--update" => "Use: holdfast sync run -a --newer-only SOURCE DEST",
            "--rsync-path" => "Use: holdfast sync run -a --remote-program 'sudo holdfast' SOURCE HOST:PATH",
            "--password-file" or "--port" or "--daemon" =>
                "There is no daemon. Use ssh with a key: holdfast sync run -a -e 'ssh -i KEY' SOURCE HOST:PATH",
            "-R" or "--relative" => "Use: echo PATH | holdfast sync run -ar --files-from - / DEST",
            "-i" or "--itemize-changes" or "--info" or "--out-format" or "--log-file" =>
                "To record each change, use: holdfast sync run -av SOURCE DEST >>FILE",
            "--list-only" => "Use: holdfast sync run -a --dry-run SOURCE DEST",
            "--no-o" or "--no-owner" or "--no-g" or "--no-group" or "--no-l" or "--no-links" =>
                "Name what to preserve instead of -a, as in: holdfast sync run -rlpt SOURCE DEST",
            "-C" or "--cvs-exclude" or "-F" => "Use: holdfast sync run -a --exclude-from FILE SOURCE DEST",
            "--inplace" or "--append" or "--append-verify" or "--partial-dir" or "-T" or "--temp-dir" =>
                "Remove it: files are built in DEST/.holdfast, and interrupted transfers resume.",
            "-W" or "--whole-file" or "--no-whole-file" or "-y" or "--fuzzy" or "--compress-level" =>
                "Remove it: deltas, renames and compression are automatic.",
            "-S" or "--sparse" => "Remove it: holes are always kept.",
            "-s" or "--protect-args" or "--secluded-args" => "Remove it: no shell sees a remote path.",
            "-O" or "--omit-dir-times" => "Remove it: the times of directories are not compared.",
            "--timeout" or "--contimeout" => "Remove it: a connection ends after 30 seconds of silence.",
            "--ignore-errors" => "Remove it: a path that fails does not stop the others.",
            "--mkpath" => "Create the directory first: mkdir -p DEST",
            "-L" or "--copy-links" or "-k" or "--copy-dirlinks" or "-K" or "--keep-dirlinks" => UseRsync(option),
            "--copy-unsafe-links" or "--safe-links" or "--specials" or "--fake-super" or "--chmod" => UseRsync(option),
            "--remove-source-files" or "--ignore-existing" or "--existing" or "--delay-updates" => UseRsync(option),
            "--max-size" or "--min-size" or "-m" or "--prune-empty-dirs" => UseRsync(option),
            _ => null,
        };

    public static string UseRsync(string option) =>
        $"Holdfast has no equivalent. Use: rsync --exclude .holdfast {option} ...";
}
