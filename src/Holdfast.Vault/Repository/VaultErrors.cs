using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Repository;

/// <summary>What a vault answers with, in one wording.</summary>
public static class VaultErrors
{
    private const string CheckHint = "Check the vault: holdfast vault check --read-data";

    /// <summary>Whether an answer means that something is damaged or gone. Any other (it may not be read, it is in an archive, nobody answers) says nothing of it, and who takes it for lost removes what is whole.</summary>
    public static bool IsLoss(HoldfastException error) => error.Kind is ErrorKind.Conflict or ErrorKind.NotFound;

    public static HoldfastException NotOne(IVaultBackend backend, Exception? inner = null) =>
        new(ErrorKind.NotFound, "vault.not-one", $"There is no vault at {backend.Location}.",
            "Check the location, and that its disk is mounted. Only a new vault needs: holdfast vault init", inner);

    public static HoldfastException IsOne(IVaultBackend backend) =>
        new(ErrorKind.Conflict, "vault.exists", $"A vault already exists at {backend.Location}.", "Use it, or choose another location.");

    public static HoldfastException ConfigLost(IVaultBackend backend, VaultFileKind found) =>
        new(ErrorKind.Conflict, "vault.exists",
            $"{backend.Location} has no config file, but holds files of a vault in {new VaultFile(found, "")}.",
            "Restore the config file from a copy, or choose another location. "
                + "Delete the files only if an interrupted 'vault init' left them and data/ holds no files.");

    public static HoldfastException WrongPassword(IVaultBackend backend, int keys) =>
        new(ErrorKind.Forbidden, "vault.wrong-password", $"The password {(keys == 1 ? "does not match the key" : $"matches none of the {keys} keys")} of the vault {backend.Location}.", "Check the password or password file.");

    public static HoldfastException KeyDamaged(IVaultBackend backend, VaultFile key, int whole) =>
        new(ErrorKind.Conflict, "vault.key-damaged", $"The file {key} of the vault {backend.Location} is damaged: its SHA-256 checksum does not match its name. The password matches none of its {whole} other keys.",
            "Restore the file from a copy of the vault, or give the password of another key.");

    public static HoldfastException TooNew(IVaultBackend backend, int version) =>
        new(ErrorKind.Conflict, "vault.too-new", $"The vault {backend.Location} has format version {version}; this release supports versions 1 to {VaultConfig.NewestVersion}.", "Use a newer release of Holdfast.");

    public static HoldfastException Damaged(IVaultBackend backend, VaultFile file, string what, Exception? inner = null) =>
        new(ErrorKind.Conflict, "vault.damaged", $"The file {file} of the vault {backend.Location} is damaged: {what}.",
            file.Kind == VaultFileKind.Snapshot ? DamagedSnapshotHint(file.Name) : CheckHint, inner);

    public static string DamagedSnapshotHint(string id) =>
        "Heal it from a copy of the vault with 'holdfast vault repair --from VAULT', or remove it: "
        + $"holdfast vault forget {id}";

    public static HoldfastException BlobMissing(IVaultBackend backend, BlobKind kind, BlobId id) =>
        new(ErrorKind.NotFound, "blob.missing", $"The vault {backend.Location} has no {Name(kind)} blob {id} in its index.", "Check the vault: holdfast vault check");

    public static HoldfastException BlobDamaged(IVaultBackend backend, in PackedBlob blob, string what) =>
        new(ErrorKind.Conflict, "blob.damaged", $"The {Name(blob.Kind)} blob {blob.Id} in pack {blob.Pack} of the vault {backend.Location} is damaged: {what}.", CheckHint);

    public static HoldfastException BlobTooLarge(int length) =>
        new(ErrorKind.Invalid, "blob.too-large", $"A blob of {length} bytes exceeds the limit of {Packs.PackedBlobs.MaxContentBytes} bytes.", "Split the directory into several with fewer entries.");

    public static HoldfastException KeyMissing(IVaultBackend backend, string key) =>
        new(ErrorKind.NotFound, "vault.key-missing", $"The vault {backend.Location} has no key '{key}'.", "List the keys: holdfast vault key list");

    public static HoldfastException KeyAmbiguous(IVaultBackend backend, string key) =>
        new(ErrorKind.Invalid, "vault.key-ambiguous", $"More than one key of the vault {backend.Location} begins with '{key}'.", "Give more digits.");

    public static HoldfastException KeyInUse(string key) =>
        new(ErrorKind.Conflict, "vault.key-in-use", $"The key {key} is in use by this command and cannot be removed.", "Remove it with another key's password, or replace it: holdfast vault key passwd");

    public static HoldfastException EmptyPassword() =>
        new(ErrorKind.Invalid, "vault.password-empty", "The password is empty.", "Give one with --password-file, HOLDFAST_PASSWORD_FILE or HOLDFAST_PASSWORD.");

    private static string Name(BlobKind kind) => kind == BlobKind.Tree ? "tree" : "data";
}
