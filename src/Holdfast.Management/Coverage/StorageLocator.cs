using System.Globalization;
using System.Net;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Coverage;

/// <summary>Derives where vaults and data are stored from mounts, addresses and declarations. Pure.</summary>
internal sealed class StorageLocator(ClusterTopology topology)
{
    private const string VaultServer = "vault-server";
    private const string DefaultPort = "8000";

    /// <summary>The server in a vault's location; null for a directory and for rclone.</summary>
    public static (string Host, int Port)? ServerOf(string location)
    {
        if (location.StartsWith(SftpAddress.Scheme, StringComparison.Ordinal))
            return VaultPlace.ProblemOf(location) is null ? (SftpAddress.Parse(location).Host.Trim('[', ']'), 0) : null;
        if (!VaultPlace.TakesLogin(location))
            return null;
        var url = location.Split(':', 2)[1];
        return Uri.TryCreate(
            url.Contains("://", StringComparison.Ordinal) ? url : $"https://{url}",
            UriKind.Absolute,
            out var uri
        )
            ? (uri.IdnHost, uri.Port)
            : null;
    }

    /// <param name="node">The node that listed it.</param>
    public StoragePlace OfVault(string location, string? node)
    {
        if (location.StartsWith('/'))
            return OfPath(topology.Locate(location, node, null), node) with { Immutable = false };
        if (ServerOf(location) is not var (host, port))
            return StoragePlace.Unknown;

        var place = OfServer(host, port, node);
        return place with
        {
            IsBackupServer = place is { Disks.Count: 0, Server.Count: > 0, Immutable: null },
            Immutable = location.StartsWith(SftpAddress.Scheme, StringComparison.Ordinal) ? false : place.Immutable,
        };
    }

    public StoragePlace OfPath(DataPath path, string? node)
    {
        if (path.Disk is { } disk)
            return OfDisks(disk.Role, [disk]) with { AccessNode = path.IsOnClusterVolume ? null : disk.Owner };
        if (path.Volume?.Server is { } server)
            return OfServer(server, 0, node);
        if (node is null || !topology.Volumes.ContainsKey(node) || path.Volume is { IsLocal: false })
            return StoragePlace.Unknown with { AccessNode = node };

        // A loop device is a file on some other disk.
        var devices = path.Volume?.Disks ?? [];
        var isVirtual = devices.Any(device => device.StartsWith("/dev/loop", StringComparison.Ordinal));
        return new()
        {
            Node = node,
            AccessNode = node,
            Devices = isVirtual ? [] : [.. devices.Select(device => $"{node}:{device}")],
        };
    }

    private static IPAddress? ParseAddress(string? text) =>
        IPEndPoint.TryParse(text?.Split('/')[0] ?? "", out var endpoint) ? endpoint.Address : null;

    private StoragePlace OfDisks(string role, IReadOnlyList<SharedVolumeSummary> disks) =>
        new()
        {
            Node = topology.OnlyNode(role),
            Disks = [.. disks.Select(disk => disk.Id)],
            Server =
            [
                .. from resource in topology.Roles.GetValueOrDefault(role)?.Resources ?? []
                where disks.Any(disk => disk.Id == $"{role}/{resource.Name}")
                let target = DiskSource.Of(resource) as DiskSource.Iscsi
                where target is not null
                select target.Lun.Host.ToLowerInvariant(),
            ],
        };

    private StoragePlace OfServer(string host, int port, string? client)
    {
        var addresses = IPAddress.TryParse(host, out var literal)
            ? [literal]
            : topology.Hosts.GetValueOrDefault(host) ?? [];
        var role = topology.Roles.Values.FirstOrDefault(role =>
            role.Resources.Any(resource =>
                resource.Type switch
                {
                    "ip-address" => addresses.Contains(ParseAddress(resource.Text("address"))),
                    "network-name" => host.Equals(resource.Text("name"), StringComparison.OrdinalIgnoreCase),
                    VaultServer => addresses.Contains(ParseAddress(resource.Text("address")))
                        && ListensOn(resource, port),
                    _ => false,
                }
            )
        );
        if (role is not null)
            return OfRole(role, port);

        var node = topology
            .Cluster.Nodes.FirstOrDefault(node =>
                host.Split('.')[0].Equals(node.Name, StringComparison.OrdinalIgnoreCase) && literal is null
                || addresses.Contains(ParseAddress(node.Address))
            )
            ?.Name;
        if (addresses.Any(IPAddress.IsLoopback))
            node ??= client;
        else if (addresses.Intersect(topology.OwnAddresses).Any())
            node ??= topology.Cluster.AnsweredBy;

        return node is not null
                ? new() { Node = node, AccessNode = literal is not null && IPAddress.IsLoopback(literal) ? node : null }
            : addresses.Length == 0 ? StoragePlace.Unknown
            : new() { Server = [host, .. addresses.Select(address => address.ToString())] };
    }

    private static bool ListensOn(ResourceSpec server, int port) =>
        (server.Text("port") ?? DefaultPort) == port.ToString(CultureInfo.InvariantCulture);

    private StoragePlace OfRole(RoleSpec role, int port)
    {
        var name = role.Name.Value;
        if (
            role.Resources.FirstOrDefault(resource => resource.Type == VaultServer && ListensOn(resource, port))
            is not { } server
        )
        {
            var disks = topology.Disks.Where(disk => disk.Role == name).ToList();
            return disks.Count > 0 ? OfDisks(name, disks) : StoragePlace.Unknown;
        }

        var node = topology.OwnerOf(name) ?? topology.OnlyNode(name);
        var path = topology.Locate(server.Text("path") ?? "/", node, name);
        return OfPath(path, node) with
        {
            AccessNode = null,
            Immutable = server.Text("append-only") is { } text && Booleans.Parse(text) is true,
        };
    }
}
