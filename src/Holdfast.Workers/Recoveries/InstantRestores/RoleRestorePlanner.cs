using System.Collections.Immutable;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Patterns;

namespace Holdfast.Workers.Recoveries.InstantRestores;

/// <summary>Changes the declaration of a role so that it runs an instant restore. Pure.</summary>
internal static class RoleRestorePlanner
{
    private const string RestoreType = "instant-restore";

    // Both include reading all WAL up to the target. A timeout would only start that again.
    private static readonly TimeSpan DatabaseStartTimeout = TimeSpan.FromHours(1);

    /// <summary>A role with only a disk and, optionally, a virtual address.</summary>
    public static RoleSpec NewRole(RoleName name, string device, string mountPoint, string? fence, string? address)
    {
        var role = new RoleSpec { Name = name };
        role = With(role, Resource(role, "data", "disk", ("device", device), ("target", mountPoint), ("fence", fence)));
        return address is null ? role : With(role, Resource(role, "address", "ip-address", ("address", address)));
    }

    /// <exception cref="HoldfastException">The role could not run it safely.</exception>
    public static RoleSpec Add(RoleSpec role, RoleRestore restore)
    {
        RequireNoOtherRestore(role, restore.Target);
        string[] directories = [restore.Target, .. restore.OtherTargets];
        foreach (var path in directories)
            RequireSubdirectory(DiskOf(role, path), path);
        var resource = Resource(role, "restore", RestoreType) with
        {
            Properties = restore.Properties.ToImmutableSortedDictionary(StringComparer.Ordinal),
            DependsOn = [.. directories.Select(path => DiskOf(role, path).Name).Distinct()],
            StartTimeout = restore.Server is null ? ResourceSpec.DefaultStartTimeout : DatabaseStartTimeout,
        };
        var users = role
            .Resources.Where(other => other.Type != "disk" && directories.Any(path => RecoveryPaths.Uses(other, path)))
            .ToList();
        role = role with
        {
            Resources =
            [
                .. role.Resources.Select(other =>
                    users.Contains(other) ? other with { DependsOn = other.DependsOn.Add(resource.Name) } : other
                ),
                resource,
            ],
        };
        return restore.Server is not { } server || users.Any(user => user.Type is "process" or "script" or "ocf")
            ? role
            : With(role, Server(role, resource.Name, restore.Target, server));
    }

    /// <summary>Only a mounted disk shows that the target is empty. If it is not, the role could not start.</summary>
    /// <exception cref="HoldfastException"><c>role.disk-offline</c>.</exception>
    public static void RequireMounted(RoleSpec role, RoleRestore restore, RoleSummary status)
    {
        var isRunning = status is { Desired: DesiredState.Online, Phase: not PlacementPhase.Failed };
        foreach (var path in restore.OtherTargets.Prepend(restore.Target))
        {
            var disk = DiskOf(role, path).Name.Value;
            if (isRunning && status.Resources.Any(one => one.Name == disk && one.State == "online"))
                continue;
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.disk-offline",
                $"The disk '{disk}' of role '{role.Name}' is not online, so {path} cannot be checked for files.",
                $"Nothing was changed. Run 'holdfast resource offline {role.Name} RESOURCE' for what must not start, "
                    + $"then 'holdfast role start {role.Name}', and repeat this command on the role's owner."
            );
        }
    }

    private static void RequireSubdirectory(ResourceSpec disk, string path)
    {
        if (Text(disk, "target").TrimEnd('/') != path)
            return;
        throw new HoldfastException(
            ErrorKind.Invalid,
            "role.target-is-disk",
            $"{path} is the mount point of the disk '{disk.Name}', and the restore would hide it from the cluster.",
            $"Restore into a subdirectory, such as {path}/data."
        );
    }

    private static void RequireNoOtherRestore(RoleSpec role, string target)
    {
        foreach (var other in role.Resources.Where(other => other.Type == RestoreType))
        {
            var taken = PathParts.Clean(Text(other, "target"));
            if (!PathParts.IsIn(target, taken) && !PathParts.IsIn(taken, target))
                continue;
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.restore-exists",
                $"The resource '{other.Name}' of role '{role.Name}' already restores into {taken}.",
                "Choose another --target. To restore there again, first remove that resource with 'holdfast apply'."
            );
        }
    }

    private static ResourceSpec DiskOf(RoleSpec role, string path) =>
        role.Resources.Where(disk => disk.Type == "disk" && PathParts.IsIn(path, PathParts.Clean(Text(disk, "target"))))
            .MaxBy(disk => Text(disk, "target").Length)
        ?? throw new HoldfastException(
            ErrorKind.Invalid,
            "role.no-disk",
            $"{path} is not on a disk of role '{role.Name}', so it would not fail over.",
            "Choose a directory on one of the role's disks, or create another role with --disk DEVICE."
        );

    private static ResourceSpec Server(RoleSpec role, ResourceName restore, string directory, PostgresLaunch server)
    {
        if (role.Resources.FirstOrDefault(IsPostgresService) is { } service)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.has-server",
                $"Role '{role.Name}' runs PostgreSQL as the service '{service.Name}', whose data directory is unknown.",
                "Add an instant-restore resource with 'holdfast apply', and make the service depend on it."
            );
        }

        var addresses = role.Resources.Where(resource => resource.Type == "ip-address").ToList();
        var listen = addresses.Select(address => Text(address, "address").Split('/')[0]).ToList();
        var process = Resource(role, "database", "process", ("user", server.User), ("stop-signal", "INT"));
        return process with
        {
            Properties = process.Properties.Add("command", PropertyValue.Of(server.Command(directory, listen))),
            DependsOn = [restore, .. addresses.Select(address => address.Name)],
            StartTimeout = DatabaseStartTimeout,
            Probes =
            [
                new()
                {
                    Kind = ProbeKind.Command,
                    // A server that waits for the vault is slow, and a restart would not help it.
                    Purpose = ProbePurpose.Readiness,
                    Command = [.. server.ReadinessCommand()],
                },
            ],
        };
    }

    private static bool IsPostgresService(ResourceSpec resource) =>
        resource.Type == "service" && Text(resource, "service").StartsWith("postgresql", StringComparison.Ordinal);

    private static string Text(ResourceSpec resource, string key) => resource.Text(key) ?? "";

    private static RoleSpec With(RoleSpec role, ResourceSpec resource) =>
        role with
        {
            Resources = role.Resources.Add(resource),
        };

    private static ResourceSpec Resource(
        RoleSpec role,
        string name,
        string type,
        params (string Key, string? Value)[] properties
    ) =>
        new()
        {
            Name = Enumerable
                .Range(1, role.Resources.Length + 1)
                .Select(number => new ResourceName(number == 1 ? name : $"{name}-{number}"))
                .First(free => role.Resources.All(resource => resource.Name != free)),
            Type = type,
            Properties = properties
                .Where(property => property.Value is not null)
                .ToImmutableSortedDictionary(
                    property => property.Key,
                    property => PropertyValue.Of(property.Value!),
                    StringComparer.Ordinal
                ),
        };
}
