using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Checking;

/// <summary>The problems that a check can find, each in one wording.</summary>
internal static class Problems
{
    private const string Heal = "Back up again, or run 'holdfast vault repair --from VAULT'. Failing that, ";
    private const string RepairIndex = Heal + "rebuild the index: holdfast vault repair index.";
    private const string RepairPacks = Heal + "discard the lost data: holdfast vault repair packs.";
    private const string RepairSnapshots =
        Heal + "discard the lost files: holdfast vault repair snapshots --forget --apply.";
    private const string FirstIndex = "It may be in an unindexed pack. Run 'holdfast vault repair index' and check again before repairing snapshots.";
    private const string Tidy = "No data is lost; prune removes it.";

    public static VaultProblem IndexDamaged(VaultFile file, HoldfastException error) => Error("check.index-damaged", file, error.Message, "Data listed only in this file cannot be found. " + RepairIndex);

    public static VaultProblem SnapshotDamaged(VaultFile file, HoldfastException error) => Error("check.snapshot-damaged", file, error.Message, $"It blocks retention and prune. {VaultErrors.DamagedSnapshotHint(file.Name)}");

    public static VaultProblem KeyDamaged(VaultFile file) => Error("check.key-damaged", file, "its SHA-256 checksum does not match its name", "Its password may no longer open the vault. Add the password again with 'holdfast vault key add', then remove this key.");

    public static VaultProblem LockDamaged(VaultFile file, HoldfastException error) => Hint("check.lock-damaged", file.ToString(), error.Message.TrimEnd('.'), "No data is lost, but unless it is empty it blocks retention and prune. When nothing is using the vault, run: holdfast vault unlock --remove-all.");

    public static VaultProblem PackMissing(BlobId pack) => Error("check.pack-missing", Pack(pack), "it is in the index but missing from the vault", "Its content is lost unless other packs have it. " + RepairIndex);

    public static VaultProblem PackLength(BlobId pack, long length, long expected) =>
        Error("check.pack-length", Pack(pack),
            $"it has {length} bytes, but the index expects {expected}",
            "It was truncated or overwritten. " + RepairPacks);

    /// <param name="pack">The pack.</param>
    /// <param name="isMissed">Whether something is in no index that snapshots need: then it may be in this one.</param>
    public static VaultProblem PackUnlisted(BlobId pack, bool isMissed) => Hint("check.pack-unlisted", Pack(pack), "it is not in any index",
        isMissed
            ? "It may contain the missing data: holdfast vault repair index."
            : "A running or interrupted backup or prune left it. " + Tidy);

    public static VaultProblem Healed(string file) =>
        Hint("check.healed", file, "it is missing or damaged, but no snapshot depends on it", "Prune removes it.");

    public static VaultProblem PackTwice(BlobId pack, int files) => Hint("check.pack-twice", Pack(pack), $"{files} index files list it", "No data is lost; prune removes the duplicates.");

    public static VaultProblem PackMixed(BlobId pack) => Hint("check.pack-mixed", Pack(pack), "it mixes data and tree blobs, as old restic versions did", "No data is lost; prune repacks it.");

    public static VaultProblem PackDamaged(BlobId pack, string what) =>
        Error("check.pack-damaged", Pack(pack), what, RepairPacks);

    public static VaultProblem PackUnreadable(BlobId pack, HoldfastException error) => Error("check.pack-unreadable", Pack(pack), error.Message, "Its content could not be verified.");

    public static VaultProblem PacksArchived(HoldfastException error) =>
        Error("check.packs-archived", "data/", error.Message, error.Hint!);

    /// <summary>Whether the storage refused a file that may be intact. That is never recorded as damage.</summary>
    public static bool IsRefusal(VaultProblem problem) =>
        problem.Code is "check.pack-unreadable" or "check.packs-archived";

    public static VaultProblem BlobDamaged(PackedBlob blob, string what) =>
        Error("check.blob-damaged", Pack(blob.Pack),
            $"the {Name(blob.Kind)} blob {blob.Id} at {blob.Offset} is damaged: {what}", RepairPacks);

    public static VaultProblem TreeUnreadable(BlobId tree, HoldfastException error, bool mayBeUnlisted) =>
        Error("check.tree-unreadable", "tree " + tree, error.Message, mayBeUnlisted ? FirstIndex : "Everything below that directory is lost. " + RepairSnapshots);

    public static VaultProblem TreeFault(BlobId tree, string fault) => Error("check.tree-fault", "tree " + tree, fault, "The tree is invalid; the affected entries cannot be restored.");

    public static VaultProblem DataMissing(BlobId tree, BlobId blob, bool mayBeUnlisted) =>
        Error("check.data-missing", "tree " + tree, $"a file needs the data blob {blob}, which is in no index", mayBeUnlisted ? FirstIndex : "That file cannot be fully restored. " + RepairSnapshots);

    public static VaultProblem SnapshotAffected(Snapshot snapshot, bool mayBeUnlisted) => Error("check.snapshot-affected", $"snapshots/{snapshot.Id}", $"it cannot be fully restored ({snapshot.Hostname}, {string.Join(", ", snapshot.Paths)}, {snapshot.Time:yyyy-MM-dd HH:mm})",
        mayBeUnlisted
            ? "The missing data may be in an unindexed pack. First run: holdfast vault repair index."
            : RepairSnapshots);

    private static VaultProblem Error(string code, VaultFile file, string message, string meaning) => Error(code, file.ToString(), message, meaning);

    private static VaultProblem Error(string code, string file, string message, string meaning) => new(ProblemKind.Error, code, file, message.TrimEnd('.'), meaning);

    private static VaultProblem Hint(string code, string file, string message, string meaning) => new(ProblemKind.Hint, code, file, message, meaning);

    private static string Pack(BlobId pack) => new VaultFile(VaultFileKind.Pack, pack.ToString()).ToString();

    private static string Name(BlobKind kind) => kind == BlobKind.Tree ? "tree" : "data";
}
