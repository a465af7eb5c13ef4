using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>The snapshots of one database, or of the same host and paths. Pure.</summary>
/// <param name="Snapshots">Newest first.</param>
internal sealed record VaultItem(string Name, IReadOnlyList<Snapshot> Snapshots)
{
    /// <summary>Gets the command that restores it by itself, without the vault's options.</summary>
    public string Command =>
        DatabaseFacts.Of(Snapshots[0]) is { } database
            ? $"holdfast database restore {PlanText.Quote(database.Name)} "
                + $"--id {PlanText.Quote(database.Id)} --target PATH"
            : $"holdfast restore {Snapshots[0].ShortId} --target PATH";

    /// <summary>Groups all snapshots except manifests.</summary>
    public static IEnumerable<VaultItem> In(IEnumerable<Snapshot> snapshots) =>
        snapshots
            .Where(snapshot => ManifestStore.ClusterOf(snapshot) is null)
            .OrderByDescending(snapshot => snapshot.Time)
            .GroupBy(NameOf, (name, same) => new VaultItem(name, [.. same]))
            .OrderBy(item => item.Name, StringComparer.Ordinal);

    private static string NameOf(Snapshot snapshot) =>
        DatabaseFacts.Of(snapshot) is { } database
            ? $"database {database.Name} ({database.Id})"
            : $"{string.Join(", ", snapshot.Paths)} of {snapshot.Hostname}";
}
