using System.Security.Cryptography;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Storage;

namespace Holdfast.Fleet.Trust;

/// <summary>Keeps the wrapped master key. It is in two files, because no vault opens without it.</summary>
internal sealed class MasterKeyStore
{
    public const string CopyFile = "key-copy.json";
    private const string KeyFile = "key.json";
    private readonly Lock _lock = new();
    private readonly string[] _paths;

    /// <param name="secrets">The cluster's secrets, oldest first. Any of them may open the key.</param>
    /// <exception cref="HoldfastException"><c>fleet.wrong-secret</c>, <c>fleet.record-damaged</c>.</exception>
    public MasterKeyStore(string directory, string[] secrets, List<string> warnings)
    {
        _paths = [Path.Join(directory, KeyFile), Path.Join(directory, CopyFile)];
        if (!HasFleet(directory))
        {
            Key = new(RandomNumberGenerator.GetHexString(64, lowercase: true));
            Rotate(secrets[^1]);
            SaveId(directory, warnings);
            return;
        }

        var copies = _paths.Select(path => RecordFile.TryRead(path, StoredJson.Default.WrappedKey, warnings)).ToList();
        var opened = (
            from secret in secrets
            from copy in copies
            let key = copy?.TryUnwrap(secret)
            where key is not null
            select (Secret: secret, Key: key)
        ).ToList();
        if (opened.Count == 0)
        {
            throw copies.TrueForAll(copy => copy is null)
                ? RecordFile.Damaged(_paths[0], "It and its copy are missing or unreadable.")
                : new HoldfastException(
                    ErrorKind.Conflict,
                    "fleet.wrong-secret",
                    $"The cluster does not have the fleet secret of {directory}, so its vaults cannot be opened.",
                    "Restore a configuration backup from after the secret's last rotation, or use an empty directory."
                );
        }

        Key = opened[^1].Key;
        SaveId(directory, warnings);
        if (opened is [var first, var second] && first.Secret == second.Secret)
            return;
        Rotate(opened[^1].Secret);
        warnings.Add($"{_paths[0]} and its copy differed, and were written again.");
    }

    public FleetSecret Key { get; }

    public static bool HasFleet(string directory) =>
        Array.Exists([KeyFile, CopyFile, "machines"], name => Path.Exists(Path.Join(directory, name)));

    public void Rotate(string secret)
    {
        if (secret is not { Length: >= WrappedKey.MinSecretLength })
            throw FleetErrors.Invalid($"secret: must have at least {WrappedKey.MinSecretLength} characters.");
        lock (_lock)
        {
            foreach (var path in _paths)
                RecordFile.Write(path, Key.Wrap(secret), StoredJson.Default.WrappedKey);
        }
    }

    // A full disk must not prevent the start.
    private void SaveId(string directory, List<string> warnings)
    {
        var path = Path.Join(directory, FleetServerLink.IdFile);
        try
        {
            if (RecordFile.TryRead(path, StoredJson.Default.String, warnings) != Key.Id)
                RecordFile.Write(path, Key.Id, StoredJson.Default.String);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            warnings.Add($"{path} cannot be written: {error.Message}");
        }
    }
}
