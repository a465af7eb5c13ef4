using System.Text.Json;
using Holdfast.Agent.Trust;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Files;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Machines;

namespace Holdfast.DisasterRecovery.Keys;

/// <summary>Keeps a node's secrets out of its backups while the cluster has a recovery key (ADR 123).</summary>
internal static class SealedNodeState
{
    private const string Name = "node-state";

    /// <summary>Returns null if the node has no recovery key.</summary>
    /// <exception cref="HoldfastException">Its copy of the key is damaged. A backup must not continue unsealed.</exception>
    public static NodeStateSealer? FindSealer(string stateDirectory)
    {
        if (!HasKey(stateDirectory))
            return null;
        var file = NodePaths.RecoveryKey(stateDirectory);
        var key = RecoveryKey.ParsePublic(PemFile.Read(file), file);
        return new(key.Fingerprint, archive =>
            JsonSerializer.SerializeToUtf8Bytes(key.Seal(archive, Name), DisasterDocumentJson.Default.SealedEnvelope)
        );
    }

    /// <summary>Returns the backup with its node's secrets, ready to replace the node.</summary>
    /// <exception cref="HoldfastException">Codes <c>recovery-key.*</c>, <c>machine.damaged</c>.</exception>
    public static async Task<MachineSnapshot> UnsealAsync(
        MachineSnapshot machine,
        RecoveryKeyRing keys,
        CancellationToken cancellationToken
    )
    {
        if (machine.Description.RecoveryKey is not { } fingerprint)
            return machine;
        var subject = $"The machine backup {machine.Snapshot.ShortId}";
        keys.Require(fingerprint, subject);
        try
        {
            var json = await machine.ReadSealedStateAsync(cancellationToken);
            var envelope = JsonSerializer.Deserialize(json, DisasterDocumentJson.Default.SealedEnvelope)
                ?? throw new JsonException("It is empty.");
            return machine.WithNodeState(keys.Open(fingerprint, envelope, Name, subject));
        }
        catch (JsonException error)
        {
            throw RecoveryKeyRing.Damaged(subject, error);
        }
    }

    /// <summary>Returns what a backup of files must exclude, and reports it.</summary>
    public static List<string> ExcludesFor(
        string stateDirectory,
        IEnumerable<BackupSource> sources,
        Action<string> warn
    )
    {
        if (!HasKey(stateDirectory))
            return [];
        var (secrets, patterns) = (new NodeSecrets(stateDirectory), new List<string>());
        foreach (var source in sources)
        {
            // Excluding a source that the user named would leave a backup that silently lacks its purpose.
            if (secrets.IsSecret(source))
                warn($"{source.Path} holds secrets of the cluster, and the recovery key does not protect this backup");
            patterns.AddRange(secrets.PatternsBelow(source));
        }

        if (patterns.Count > 0)
            warn(
                $"the node's keys and store copies in {stateDirectory} are excluded, because the cluster has a recovery key; a machine backup seals them"
            );
        return patterns;
    }

    /// <summary>An image cannot omit files, so the user must know that it has the keys.</summary>
    public static void WarnOfImage(string stateDirectory, string image, Action<string> warn)
    {
        if (HasKey(stateDirectory) && new NodeSecrets(stateDirectory).IsInImageOf(image))
            warn(
                $"the image of {image} contains the node's keys in {stateDirectory}, and the recovery key does not protect it; use a machine backup instead"
            );
    }

    private static bool HasKey(string stateDirectory) => File.Exists(NodePaths.RecoveryKey(stateDirectory));
}
