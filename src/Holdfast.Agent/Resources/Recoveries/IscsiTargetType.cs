using System.Net;
using System.Text.RegularExpressions;
using Holdfast.Agent.Resources.Names;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary><c>iscsi-target</c>: snapshots and image files as writable LUNs, by <c>holdfast iscsi serve</c>.</summary>
internal sealed partial class IscsiTargetType() : RecoveryResourceType("iscsi-target", RecoveryKind.Iscsi, Keys)
{
    private const int DefaultPort = 3260;
    private const int MostLuns = 256;

    // Initiators reconnect after a failover and do not repeat acknowledged writes, so the default is write-through.
    private static readonly RecoveryKey WriteCache = RecoveryKey.Flag(
        "write-cache",
        "Acknowledge writes before they are durable, so that a failover loses unflushed ones: yes or no (the default)."
    );

    private static readonly RecoveryKey ChapSecret = RecoveryKey.File(
        "chap-secret-file",
        "A file with the CHAP secret, on the role's disk or on every node, or sealed:ID."
    ) with
    {
        AcceptsSealedPassword = true,
    };

    private static readonly RecoveryKey[] Keys =
    [
        IscsiName("iqn", "The target's name, such as iqn.2026-01.com.example:orders.") with
        {
            IsRequired = true,
        },
        RecoveryKey.Argument("snapshots", "Snapshots of volume images, served from LUN 0, each on an overlay.") with
        {
            Shape = PropertyShape.Phrases,
        },
        RecoveryKey.File(
            "images",
            "Image files, served after the snapshots. They must be on a disk in depends-on, "
                + "unless the role has one possible owner. Such a role can instead serve one replicated disk, "
                + "as 'holdfast recover failback' does."
        ) with
        {
            Option = "--image",
            Shape = PropertyShape.Phrases,
        },
        RecoveryKeys.State,
        RecoveryKeys.ImageFormat,
        RecoveryKeys.SectorSize,
        new("address", "An IP address of the node to listen on. The default is the addresses in depends-on.")
        {
            Option = null,
            Requirement = text => ListenAddress.Parse(text) is null ? "an IP address without a port" : null,
        },
        RecoveryKey.Number("port", "The TCP port. The default is 3260.", 1, 65535) with
        {
            Option = null,
        },
        new("chap-user", "The CHAP user name that initiators log in with."),
        ChapSecret,
        new("mutual-chap-user", "The CHAP user name with which the target authenticates to initiators."),
        RecoveryKey.File("mutual-chap-secret-file", "A file with the target's own CHAP secret."),
        IscsiName("allow-initiators", "The initiator names that may log in. The default is all.") with
        {
            Option = "--allow-initiator",
            Shape = PropertyShape.Phrases,
        },
        RecoveryKey.Flag(
            ServerAccess.Key,
            "Let anyone who can connect use the LUNs without CHAP: yes or no (the default). "
                + "On loopback, root can connect without it."
        ) with
        {
            Option = null,
        },
        WriteCache,
    ];

    public override IEnumerable<(string Key, string Path)> WrittenPathsOf(ResourceSpec resource) =>
        base.WrittenPathsOf(resource).Concat(resource.Phrases("images").Select(image => ("images", image)));

    public override IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource)
    {
        foreach (var key in base.NewerKeysOf(resource))
            yield return key;
        if (DiskRecords.NameServedBy(resource) is not null)
            yield return ($"images: {DiskRecords.DevicePrefix}", DiskRecords.ServingFormat);
        if (ChapSecret.ValuesOf(resource).Any(ChapSecret.IsSealedPassword))
            yield return ($"{ChapSecret.Name}: sealed:", DiskRecords.ServingFormat);
    }

    protected override IEnumerable<string> CommandOf(RoleSpec role, ResourceSpec resource) =>
        [
            "iscsi",
            "serve",
            .. resource.Phrases("snapshots"),
            .. ServerAccess.IsOpen(resource) ? (string[])["--no-auth"] : [],
            .. ListenAddress
                .Of(role, resource)
                .Select(address => $"--listen={new IPEndPoint(address, resource.Port() ?? DefaultPort)}"),
        ];

    protected override bool UsesVault(ResourceSpec resource) => !resource.Phrases("snapshots").IsEmpty;

    protected override IEnumerable<(string Key, string Message)> ValidateKeys(RoleSpec role, ResourceSpec resource)
    {
        var luns = resource.Phrases("snapshots").Length + resource.Phrases("images").Length;
        if (luns is 0 or > MostLuns)
            yield return ("snapshots", $"snapshots and images name {luns} LUNs; a target needs 1 to {MostLuns}.");

        if (resource.Phrases("images") is [_, _, ..] images && images.Any(one => DiskRecords.NameIn(one) is not null))
            yield return ("images", "names a replicated disk, which must be the only image.");

        var addresses = ListenAddress.Of(role, resource);
        if (addresses.Count == 0)
            yield return ("depends-on", "names no ip-address of this role; add one, or set address.");

        foreach (
            var (key, needed) in ((string, string)[])
                [
                    ("chap-user", "chap-secret-file"),
                    ("chap-secret-file", "chap-user"),
                    ("mutual-chap-user", "chap-user"),
                    ("mutual-chap-user", "mutual-chap-secret-file"),
                    ("mutual-chap-secret-file", "mutual-chap-user"),
                ]
        )
        {
            if (resource.Text(key) is not null && resource.Text(needed) is null)
                yield return (key, $"requires {needed}.");
        }

        var (hasChap, optsOut) = (resource.Text("chap-user") is not null, Booleans.Parse(resource.Text("no-auth")));
        if (hasChap && optsOut == true)
            yield return ("no-auth", "cannot be combined with chap-user.");
        if (!hasChap && optsOut != true && addresses.FirstOrDefault(one => !IPAddress.IsLoopback(one)) is { } exposed)
        {
            yield return (
                "chap-user",
                $"is missing, so anyone who reaches {exposed} could read and write the LUNs; "
                    + "set chap-user and chap-secret-file, or no-auth: yes."
            );
        }
    }

    protected override IEnumerable<(string Key, string Message)> CheckNode(
        RoleSpec role,
        ResourceSpec resource,
        NodeName node
    )
    {
        if (
            ListenAddress.Parse(resource.Text("address")) is { } address
            && !ListenAddress.IsAvailable(role, resource, address)
        )
            yield return ("address", $"node {node} does not have the address {address}.");
        if (!UsesVault(resource))
            yield break;
        foreach (var problem in RequireProgram("qemu-storage-daemon", "qemu-system-common", node))
            yield return problem;
        foreach (var problem in RequireProgram("qemu-img", "qemu-utils", node))
            yield return problem;
    }

    private static RecoveryKey IscsiName(string name, string help) =>
        new(name, help)
        {
            Requirement = text =>
                NamePattern().IsMatch(text) ? null : "an iSCSI name such as iqn.2026-01.com.example:orders",
        };

    [GeneratedRegex(@"^(iqn|eui|naa)\.[a-z0-9.:_-]{1,219}\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NamePattern();
}
