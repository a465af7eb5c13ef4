using Holdfast.Agent.Local;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Agent.Resources.Vaults;
using Holdfast.Cluster.Replication;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>Checks when the certificates of this node's console, vault servers and databases expire.</summary>
internal sealed class ServerCertificateCheck(string runDirectory) : ICheck
{
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken) =>
        await Task.WhenAll(
            FilesOf(context.Node)
                .Select(file => file.CheckAsync(context.Node.Name.Value, context.Time, cancellationToken))
        );

    private static string Replace(string file) => $"Replace {file}. The server reloads it without a restart.";

    private IEnumerable<CertificateFile> FilesOf(LocalNode node)
    {
        var console = node.ConsoleCertificates.ClusterFile;
        if (node.Keys?.DoorFile is { } door && File.Exists(door))
            yield return new("the console", door, Replace(door));
        else if (File.Exists(console))
            yield return new("the console", console, "Replace it with 'holdfast cluster certificate set'.");

        if (node.Feed.Current?.View is not { } view)
            yield break;
        foreach (var role in view.Roles.Values.Select(role => role.Value))
        {
            var isOwner =
                view.Placements.GetValueOrDefault(role.Name).Value is { IsFree: false } placement
                && placement.Owner == node.Name;
            foreach (var server in role.Resources.Where(resource => resource.Type == VaultServerType.TypeName))
            {
                // Another node's own copy is used after a failover.
                if (server.Text("tls-cert") is { } file && (isOwner || File.Exists(file)))
                    yield return new($"vault server {role.Name}/{server.Name}", file, Replace(file));
            }
        }

        foreach (var name in view.Replicated().Select(role => role.Name))
        {
            var file = Path.Join(RuntimeFiles.DirectoryOf(runDirectory, name), RuntimeFiles.Certificate);
            if (File.Exists(file))
                yield return new($"database {name}", file, $"Run 'holdfast database rotate {name} --certificates'.");
        }
    }
}
