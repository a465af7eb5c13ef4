using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Agent.Api;
using Holdfast.Agent.Events;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Operations;

/// <summary>What nodes are set to. It is in their records, so that it outlives restarts; each agent reads its own from the store and goes by it from then on.</summary>
/// <param name="clusterKey">The key that secrets are sealed with, and the revision of its record; null on a machine that is a cluster by itself, which has none.</param>
internal sealed class NodeSettingsOperations(ClusterOperations operations, EventJournal journal, Func<CancellationToken, Task<(byte[] Key, long Revision)>>? clusterKey = null)
{
    /// <summary>How a password begins that is only named.</summary>
    private const string Sealed = "sealed-";

    /// <summary>What a node is set to.</summary>
    /// <exception cref="HoldfastException">Code <c>node.not-found</c>.</exception>
    public NodeSettingsAnswer Show(NodeName node)
    {
        var record = operations.FindNode(node).Value;
        var settings = record.Settings ?? NodeSettings.None;
        return new(node.Value, settings with { Revision = RevisionOf(settings) }, NodeSettingsRules.DefaultsOf(record.Kind, Profile), NodeSettingsRules.NamesOf(record.Kind));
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
        if (problems.Count > 0)
            throw new HoldfastException(ErrorKind.Invalid, "node.settings-invalid", $"Invalid settings for node {node}:\n{string.Join('\n', problems.Select(problem => $"{problem.Name} {problem.Message}".TrimStart()))}", "Nothing was changed.");
        var password = isKept ? null : settings.PowerPassword;
        if (password is not null) settings = settings with { PowerPassword = Sealed + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4)) };
        var difference = "";
        await operations.UpdateNodeAsync(
            node,
            record =>
            {
                var present = record.Settings ?? NodeSettings.None;
                // They are set whole: of two administrators the second would undo what the first did, and nobody would be told.
                if ((wanted.Revision is { } made && made != RevisionOf(present)) || (isKept && wanted.PowerPassword != present.PowerPassword))
                    throw Revisions.Changed("node.settings-changed", $"the settings of node {node}", wanted.Revision ?? "", RevisionOf(present));
                difference = NodeSettingsRules.Difference(present, settings);
                return record with { Settings = settings == NodeSettings.None ? null : settings, PowerTrouble = (settings.Power, settings.PowerPassword) == (present.Power, present.PowerPassword) ? record.PowerTrouble : null };
            },
            cancellationToken,
            password is not null ? cancellation => SealAsync(node, password, cancellation)
                : settings.PowerPassword is null && known.Settings?.PowerPassword is not null ? _ => Task.FromResult<(StoreCondition[], StoreWrite[])>(([], [new(RegistryKeys.PowerPassword(node), null)])) : null);
        if (difference.Length == 0) return $"Node {node} already has these settings; nothing changed.";
        journal.Add("node.set", $"Node {node} was updated: {difference}.");
        return $"Node {node} was updated: {difference}.";
    }

    private async Task<(StoreCondition[] Unchanged, StoreWrite[] Writes)> SealAsync(NodeName node, string password, CancellationToken cancellationToken)
    {
        var (key, revision) = await clusterKey!(cancellationToken);
        // A key that is rotated at this moment would leave a secret behind that nobody can open.
        return ([new(RegistryKeys.ClusterKey, revision)], [new(RegistryKeys.PowerPassword(node), NodeKeys.SealedRecord(key, Encoding.UTF8.GetBytes(password), RegistryKeys.PowerPasswordName(node)))]);
    }

    private static string RevisionOf(NodeSettings settings) => Revisions.Of(settings with { Revision = null }, ApiJson.Default.NodeSettings);

    private TimingProfile Profile => operations.Situation().View.Settings is { } settings ? TimingProfile.Find(settings.Profile) : TimingProfile.Lan;
}
