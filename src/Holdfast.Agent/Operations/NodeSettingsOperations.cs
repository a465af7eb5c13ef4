using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Agent.Events;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Operations;

/// <summary>What nodes are set to. It is in their records, so that it outlives restarts; each agent reads its own from the store and goes by it from then on.</summary>
/// <param name="clusterKey">The key that secrets are sealed with, and the revision of its record; null on a machine that is a cluster by itself, which has none.</param>
internal sealed class NodeSettingsOperations(ClusterOperations operations, ClusterRegistry registry, EventJournal journal, Func<CancellationToken, Task<(byte[] Key, long Revision)>>? clusterKey = null)
{
    /// <summary>How a password begins that is only named.</summary>
    private const string Sealed = "sealed-";

    /// <summary>What a node is set to.</summary>
    /// <exception cref="HoldfastException">Code <c>node.not-found</c>.</exception>
    public NodeSettingsAnswer Show(NodeName node)
    {
        var record = operations.FindNode(node).Value;
        var settings = record.Settings ?? NodeSettings.None;
        return new(node.Value, settings with { Power = FenceSecrets.Mask(settings.Power), Revision = RevisionOf(settings) }, NodeSettingsRules.DefaultsOf(record.Kind, Profile), NodeSettingsRules.NamesOf(record.Kind));
    }

    /// <summary>Sets all of it, or nothing; with a revision, only what that was read of.</summary>
    /// <param name="asked">The settings as JSON.</param>
    /// <returns>What changed.</returns>
    /// <exception cref="HoldfastException">Codes <c>node.not-found</c>, <c>node.settings-invalid</c>, <c>node.settings-changed</c>, <c>store.contended</c>.</exception>
    public async Task<string> PutAsync(NodeName node, JsonElement asked, CancellationToken cancellationToken)
    {
        var wanted = NodeSettingsReading.Read(asked, out var problems);
        var known = operations.FindNode(node).Value;
        var settings = wanted with { Revision = null };
        // Who reads the settings and sends them back with a change sends back which password it is.
        var isKept = settings.PowerPassword is { } named && named == known.Settings?.PowerPassword;
        if (isKept && settings.Power is null) settings = settings with { PowerPassword = null };
        problems.AddRange(NodeSettingsRules.Validate(settings, known.Kind, Profile));
        if (clusterKey is null && settings.Power is not null) problems.Add(("power", "is not available in a single-node cluster: fencing needs another node."));
        var kept = FenceSecrets.Find(settings.Power).Where(option => FenceSecrets.IsPlaceholder(option.Value)).Select(option => option.Name).ToList();
        problems.AddRange(kept.Except(FenceSecrets.Find(known.Settings?.Power).Select(option => option.Name))
            .Select(name => ("power", $"has a placeholder for {name}, but node {node} has no such secret; give its value.")));
        if (settings.SecondAddress is { } second && HolderOf(second, node) is { } holder) problems.Add(("secondAddress", $"is already an address of node {holder.Name}."));
        if (problems.Count > 0)
            throw new HoldfastException(ErrorKind.Invalid, "node.settings-invalid", $"Invalid settings for node {node}:\n{string.Join('\n', problems.Select(problem => $"{problem.Name} {problem.Message}".TrimStart()))}", "Nothing was changed.");
        RecordFormat.Require(settings, operations.Format, $"Node {node}");
        var password = isKept ? null : settings.PowerPassword;
        if (password is not null) settings = settings with { PowerPassword = NewMarker() };
        var (power, secretPower) = await PreparePowerAsync(node, settings.Power, known.Settings?.Power, cancellationToken);
        settings = settings with { Power = power };
        var difference = "";
        await operations.UpdateNodeAsync(
            node,
            record =>
            {
                var present = record.Settings ?? NodeSettings.None;
                // They are set whole: of two administrators the second would undo what the first did, and nobody would be told.
                if ((wanted.Revision is { } made && made != RevisionOf(present)) || (isKept && wanted.PowerPassword != present.PowerPassword) || (kept.Count > 0 && present.Power != known.Settings?.Power))
                    throw Revisions.Changed("node.settings-changed", $"the settings of node {node}", wanted.Revision ?? "", RevisionOf(present));
                difference = NodeSettingsRules.Difference(present, settings);
                return record with { Settings = settings == NodeSettings.None ? null : settings, PowerTrouble = (settings.Power, settings.PowerPassword) == (present.Power, present.PowerPassword) ? record.PowerTrouble : null };
            },
            cancellationToken,
            cancellation => WriteSecretsAsync(node, settings, password, secretPower, cancellation));
        if (difference.Length == 0) return $"Node {node} already has these settings; nothing changed.";
        journal.Add("node.set", $"Node {node} was updated: {difference}.");
        return $"Node {node} was updated: {difference}.";
    }

    /// <summary>Returns the <c>power</c> setting for the node record, and the text to seal if there is a new one.</summary>
    private async Task<(string? Stored, string? Secret)> PreparePowerAsync(NodeName node, string? wanted, string? stored, CancellationToken cancellationToken)
    {
        if (wanted is null || (wanted == stored && SealedFenceOptions.IsSealed(stored))) return (wanted, null);
        if (FenceSecrets.Find(wanted).Any(option => FenceSecrets.IsPlaceholder(option.Value)))
        {
            var secrets = FenceSecrets.Find(await SealedFenceOptions.OpenAsync(node, stored!, registry, clusterKey!, cancellationToken));
            wanted = FenceSecrets.Replace(wanted, (name, value) => FenceSecrets.IsPlaceholder(value) ? secrets.Last(secret => secret.Name == name).Value : value);
            if (PowerSwitch.Read(wanted, out var problem) is null)
                throw new HoldfastException(ErrorKind.Invalid, "node.settings-invalid", $"With its secrets, the power setting of node {node} {problem}", "Nothing was changed.");
        }

        return SealedFenceOptions.NeedsSealing(wanted, operations.Format) ? (FenceSecrets.Replace(wanted, (_, _) => NewMarker()), wanted) : (wanted, null);
    }

    private async Task<(StoreCondition[] Unchanged, StoreWrite[] Writes)> WriteSecretsAsync(
        NodeName node, NodeSettings settings, string? password, string? secretPower, CancellationToken cancellationToken)
    {
        var before = operations.FindNode(node).Value.Settings;
        List<StoreWrite> writes = [];
        if (settings.PowerPassword is null && before?.PowerPassword is not null) writes.Add(new(RegistryKeys.PowerPassword(node), null));
        if (!SealedFenceOptions.IsSealed(settings.Power) && SealedFenceOptions.IsSealed(before?.Power)) writes.Add(SealedFenceOptions.Delete(node));
        if (password is null && secretPower is null) return ([], [.. writes]);

        var (key, revision) = await clusterKey!(cancellationToken);
        if (password is not null) writes.Add(new(RegistryKeys.PowerPassword(node), NodeKeys.SealedRecord(key, Encoding.UTF8.GetBytes(password), RegistryKeys.PowerPasswordName(node))));
        if (secretPower is not null) writes.Add(SealedFenceOptions.Write(node, secretPower, key));
        // A key that is rotated at this moment would leave a secret behind that nobody can open.
        return ([new(RegistryKeys.ClusterKey, revision)], [.. writes]);
    }

    private static string NewMarker() => Sealed + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4));

    private NodeRecord? HolderOf(string address, NodeName changed) =>
        operations.Situation().View.Nodes.Values.Select(node => node.Value)
            .Where(node => node.Intent != NodeIntent.Evicted)
            .FirstOrDefault(node => node.Address == address || (node.Name != changed && node.Settings?.SecondAddress == address));

    private static string RevisionOf(NodeSettings settings) => Revisions.Of(settings with { Power = FenceSecrets.Mask(settings.Power), Revision = null }, ApiJson.Default.NodeSettings);

    private TimingProfile Profile => operations.Situation().View.Settings is { } settings ? TimingProfile.Find(settings.Profile) : TimingProfile.Lan;
}
