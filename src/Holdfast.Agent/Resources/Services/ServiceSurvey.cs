using System.Net;
using System.Text;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Resources.Services;

/// <summary>Reads what this node has installed for the services and programs of roles.</summary>
internal sealed class ServiceSurvey(NodeName node, TimeProvider time)
{
    private const int MostScriptBytes = 64 << 10;

    /// <exception cref="IOException">systemd or dpkg does not respond.</exception>
    public async Task<NodeServices> ReadAsync(IEnumerable<RoleSpec> roles, CancellationToken cancellationToken)
    {
        List<ServiceProblem> problems = [];
        List<ServiceSetup> setups = [];
        foreach (var role in roles)
        {
            var services = role.Resources.Where(one => one.Type == ServiceResourceType.TypeName).ToArray();
            var names = Systemd.IsRunning ? services.Select(one => ServiceResourceType.UnitOf(one)!) : [];
            var units = await new Systemd(time).ShowAsync([.. names], cancellationToken);
            foreach (var (service, unit) in services.Zip(units))
            {
                var declared = service.Phrases(ServiceResourceType.ConfigFilesKey);
                var setup = await ReadSetupAsync(
                    unit,
                    declared,
                    ServiceSetup.Ignored(role, service),
                    cancellationToken
                );
                setups.Add(setup with { Role = role.Name.Value, Resource = service.Name.Value });
                problems.AddRange(unit.Commands.SelectMany(words => FindLauncher(role, service, words)));
            }

            problems.AddRange(role.Resources.SelectMany(one => FindLauncher(role, one, Launchers.CommandOf(one))));
            if (await FindUnreachableAsync(role, units, cancellationToken) is { } unreachable)
                problems.Add(unreachable);
        }

        return new([.. problems]) { Setups = [.. setups] };
    }

    /// <summary>Returns a setup that names no role.</summary>
    public static async Task<ServiceSetup> ReadSetupAsync(
        ServiceUnit unit,
        IEnumerable<string> declaredFiles,
        Func<string, bool> isIgnored,
        CancellationToken cancellationToken
    )
    {
        var (known, name) = (KnownService.Find(unit.Id), Path.GetFileNameWithoutExtension(unit.Id));
        string[] unitFiles =
        [
            unit["SourcePath"] is "" ? unit["FragmentPath"] : unit["SourcePath"],
            .. unit.List("DropInPaths"),
        ];
        var parts = new ConfigurationDigests(isIgnored).Read([
            .. unitFiles
                .Where(file => file.Length > 0 && Path.GetFileName(file) != ServiceGates.FileName)
                .Select(WithoutUsrLink),
            .. unit.EnvironmentFiles.Where(file => !RoleDisks.IsWithin(file, "/run")),
            .. unit
                .Commands.SelectMany(words => words)
                .Select(word => word.Split('=')[^1])
                .Where(word => word.StartsWith("/etc/", StringComparison.Ordinal)),
            known?.Configuration ?? $"/etc/{name}",
            $"/etc/{name}.conf",
            $"/etc/default/{name}",
            .. declaredFiles,
        ]);

        // The unit comes first, because its program may be only a shell.
        foreach (var source in (string?[])[known?.Package, unitFiles[0], unit.Commands.FirstOrDefault()?[0]])
        {
            if (
                source is { Length: > 0 }
                && await PackageManager.FindVersionAsync(source, cancellationToken) is { } version
            )
                parts.TryAdd(ServiceSetup.Package, version);
        }

        if (Account.Find(known?.Account ?? unit["User"]) is { IsRoot: false } account && unit["DynamicUser"] != "yes")
            parts[ServiceSetup.Account] =
                $"{account.Name} {account.UserId}:{Account.IdOfGroup(unit["Group"]) ?? account.Groups[0]}";
        return new("", "", unit.Id, parts);
    }

    // Releases of systemd disagree on whether a unit is in /lib or in /usr/lib.
    private static string WithoutUsrLink(string file) =>
        Path.Join(MountTable.RealPath(Path.GetDirectoryName(file)!), Path.GetFileName(file));

    /// <summary>Looks into the script that a command runs, directly or through a shell.</summary>
    private static IEnumerable<ServiceProblem> FindLauncher(
        RoleSpec role,
        ResourceSpec resource,
        IReadOnlyList<string> command
    ) =>
        from word in command is [var shell, var script, ..] && Path.GetFileName(shell) is "sh" or "bash"
            ? [script]
            : command.Take(1)
        where !role.Resources.Select(RoleDisks.FolderOf).Any(disk => disk is not null && RoleDisks.IsWithin(word, disk))
        let path = CommandCheck.FindProgram(word)
        where path is not null && !IsPackaged(path)
        let launcher = Launchers.FindIn(ReadScript(path))
        where launcher is not null
        select Launchers.Problem(role, resource, launcher, path);

    // Debian's own wrappers, such as apache2ctl, call systemctl only when systemd has not started them.
    private static bool IsPackaged(string path) =>
        Path.GetDirectoryName(path) is "/usr/bin" or "/usr/sbin" or "/bin" or "/sbin" or "/etc/init.d";

    private static string ReadScript(string path)
    {
        try
        {
            var content = new FileInfo(path).Length is > 0 and <= MostScriptBytes ? File.ReadAllBytes(path) : [];
            return content.Contains((byte)0) ? "" : Encoding.UTF8.GetString(content);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return ""; // The start reports a program that cannot be read.
        }
    }

    /// <summary>One reachable listener is enough: a web server's database may well listen on loopback.</summary>
    private async Task<ServiceProblem?> FindUnreachableAsync(
        RoleSpec role,
        ServiceUnit[] units,
        CancellationToken cancellationToken
    )
    {
        if (
            role.Resources.FirstOrDefault(one => one.Type == "ip-address")?.Text("address") is not { } address
            || role.Resources.Any(one =>
                one.Type is not ("ip-address" or "service" or "disk" or "files" or "network-name")
            )
            || !units.All(unit => unit.ActiveState == "active" && ServiceGates.IsGranted(unit.Id))
        )
            return null;
        List<string> listeners = [];
        foreach (var unit in units)
            listeners.AddRange(await ServiceListeners.FindAsync(unit, time, cancellationToken));
        return listeners.Count > 0 && listeners.All(one => IPAddress.IsLoopback(IPEndPoint.Parse(one).Address))
            ? new(
                role.Name.Value,
                $"Role {role.Name} listens only on {string.Join(", ", listeners.Order(StringComparer.Ordinal))} "
                    + $"on node {node}, so clients cannot reach it at {address.Split('/')[0]}.",
                $"Configure {units[0].Id} on every node to listen on the role's address too, and restart it."
            )
            {
                Kind = ServiceProblem.Unreachable,
            }
            : null;
    }
}
