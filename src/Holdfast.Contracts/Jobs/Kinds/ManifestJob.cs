namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: manifest</c> stores the cluster's manifest: its configuration, keys, nodes and volume map.</summary>
public sealed record ManifestJob(JobVault Vault, string Host, IReadOnlyList<string> Tags) : VaultJob(Vault)
{
    public static JobKind<ManifestJob> Kind { get; } =
        new("manifest", [.. JobVault.Properties, SharedKeys.Host, SharedKeys.Tags], Read)
        {
            SinceFormat = 2,
            CallsAgent = true,
        };

    public override string SnapshotHost() => Host;

    private static ManifestJob Read(JobOptionsReader reader) =>
        new(JobVault.Read(reader), reader.Text("host") ?? reader.Job, reader.List("tags"));
}
