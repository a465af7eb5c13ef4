using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Keys;

/// <summary>What a runbook says about recovery keys. Pure.</summary>
internal static class RunbookKeys
{
    /// <summary>The items of the list "What you need".</summary>
    public static IEnumerable<string> Needs(StoredManifest manifest) =>
        manifest is SealedManifest { RecoveryKey: var key }
            ?
            [
                "- The vault's password. It is not in this document.",
                $"- The private recovery key `{key}`. It is not in this document, the vault or the cluster.",
            ]
            : ["- The vault's password. It is not in this document, and it gives root access to the cluster."];

    /// <summary>The section that lists the keys; empty if no snapshot is sealed.</summary>
    /// <param name="snapshots">The cluster's, newest first.</param>
    public static IEnumerable<string> Section(IReadOnlyList<Snapshot> snapshots)
    {
        var keys = snapshots.Where(one => one.Facts.RecoveryKey is not null).GroupBy(one => one.Facts.RecoveryKey!);
        if (!keys.Any())
            return [];
        return
        [
            "",
            "## Recovery key",
            "",
            "Add `--recovery-key-file FILE` to every command below, including the drill. Only `recover volume` on a node",
            "works without it, as do restores of files and databases. One file can hold several keys. Put it on a memory",
            "file system such as `/dev/shm`, and remove it afterwards.",
            "",
            "| Key | Manifests and machine backups from | Until |",
            "| --- | --- | --- |",
            .. keys.Select(key =>
                $"| `{ControlCharacters.EscapeLine(key.Key)}` | {Phrases.Instant(key.Last().Time)} | {Phrases.Instant(key.First().Time)} |"
            ),
        ];
    }
}
