using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Databases;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Holdfast.Lab.Disks;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;
using static Holdfast.EndToEnd.Tests.Exposure.ExposureCatalog;

namespace Holdfast.EndToEnd.Tests.Exposure;

/// <summary>Runs all of <see cref="ExposureCatalog"/> on one host, and looks at it as an unrelated account.</summary>
[Collection(Alone.Name)]
[Tier(Tier.Lab), Area(Area.Resources), Slow]
public sealed class ExposureTests(ExposureTests.Nodes lab) : IClassFixture<ExposureTests.Nodes>
{
    private const string Stranger = "setpriv --reuid 4242 --regid 4242 --clear-groups";
    private const string OpenVault =
        $"export HOLDFAST_VAULT={Private}/vaults/shop HOLDFAST_PASSWORD_FILE={Private}/key";

    private LabHost Host => lab["a"];

    [TypeFact]
    public async Task Nothing_is_open_with_only_its_required_keys()
    {
        await PlantAsync();
        await RequireRefusalsAsync();
        var watch = $"while sleep 0.02; do grep -ahs '{Hidden}' /proc/[0-9]*/cmdline; done >{Private}/seen";
        var watcher = Host.Start(["sh", "-c", watch]);
        await StartAllAsync();

        Assert.Equal("", await Host.ShellAsync($"cat {Private}/seen"));
        Host.Send(watcher.Id!.Value, Signal.Kill);
        Assert.Equal("", await AsStrangerAsync($"grep -als '{Hidden}' /proc/[0-9]*/cmdline /proc/[0-9]*/environ"));

        // An instant restore keeps its files' own permissions, which also shows that the search works.
        Assert.Equal(
            "/srv/restored/public",
            await AsStrangerAsync(
                "find /dev/shm /etc /run /srv /tmp /var/cache /var/lib /var/log /var/tmp -type f -cnewer /tmp/began "
                    + $"-exec grep -ls '{Hidden}' {{}} + 2>/dev/null"
            )
        );
        Assert.Equal("", await AsStrangerAsync("find /srv/mounted /srv/by-hand -mindepth 1 2>/dev/null"));

        var listeners = await FindListenersAsync();
        Assert.Contains("127.0.0.1:8000", listeners);
        List<string> open = [];
        foreach (var address in listeners)
        {
            var (request, refusal) = ProbeOf(address) ?? ("echo it is not in the catalog", "^$");
            List<string> answers = [await AsStrangerAsync(request)];
            if (address.StartsWith("10.", StringComparison.Ordinal))
                answers.Add(await lab.Lab.Client.ShellAsync($"{request} 2>&1 || true"));
            open.AddRange(answers.Where(answer => !Regex.IsMatch(answer, refusal)).Select(one => $"{address}: {one}"));
        }

        Assert.True(open.Count == 0, string.Join('\n', open));
    }

    /// <summary>A pattern for the mark that does not match itself in the process list.</summary>
    private static string Hidden => $"[{Mark[0]}]{Mark[1..]}";

    private static string Role(IEnumerable<KeyValuePair<string, string>> resources) =>
        "roles: { all: { possible-owners: [a], resources: { "
        + string.Join(", ", resources.Select(one => $"{one.Key}: {{ type: {one.Key}, {one.Value} }}"))
        + " } } }";

    private async Task PlantAsync()
    {
        await Host.ShellAsync(
            $"""
            touch /tmp/began; install -d -m 700 {Private}; cd {Private}; umask 022; mkdir files vaults /srv/by-hand
            echo {Mark}-password >key; echo {Mark} >files/public; install -m 600 files/public files/private
            perl -e 'print "\xfa\xf4\xeb\xfd", "\0" x 506, "\x55\xaa", "{Mark} " x 131008' >disk.img
            {OpenVault}; holdfast vault init
            holdfast backup --host files {Private}/files; holdfast backup --host disk --image {Private}/disk.img
            holdfast secret set planted <key
            printf '[Service]\nExecStart=/bin/sleep infinity\n' >/etc/systemd/system/planted.service
            """
        );
    }

    private async Task RequireRefusalsAsync()
    {
        foreach (var (type, keys, named) in RefusedResources)
        {
            var role = Role([.. Resources.Where(one => one.Key is "disk" or "ip-address"), new(type, keys)]);
            var file = await Host.WriteAsync(role);
            Assert.Contains(named, await lab.Cluster.RefusedAsync(Host, 2, "declaration.invalid", "apply", "-f", file));
            await Host.ShellAsync($"rm {file}");
        }

        foreach (var command in RefusedCommands)
            Assert.Contains("--no-auth", await Host.ShellAsync($"{OpenVault}; ! timeout 30 holdfast {command} 2>&1"));
    }

    private async Task StartAllAsync()
    {
        // The host's shell would show the planted declaration in its own arguments.
        await File.WriteAllTextAsync(lab.PathOfShared("all.yaml"), Role(Resources));
        await lab.Cluster.CommandAsync(Host, "apply", "-f", "/opt/beats/all.yaml");
        File.Delete(lab.PathOfShared("all.yaml"));
        await lab.OnlineAsync("all", Host);
        foreach (var (name, keys) in OwnRoles)
        {
            await lab.Cluster.ApplyAsync(Host, $"roles: {{ {name}: {{ preferred-owners: [a], {keys} }} }}");
            await lab.OnlineAsync(name);
        }

        foreach (var (command, (arguments, isServing)) in Commands)
        {
            Host.Start(["sh", "-c", $"{OpenVault}; exec holdfast {command} {arguments}"]);
            await lab.UntilAsync(
                async () =>
                    (await Host.RunAsync(["sh", "-c", isServing.Replace(Mark, $"'{Hidden}'")], ClusterFixture.Limit))
                        is { ExitCode: 0 },
                $"'holdfast {command}' serves root"
            );
        }
    }

    /// <summary>Every TCP listener, and each Unix socket that the account can connect to, except systemd's.</summary>
    private async Task<List<string>> FindListenersAsync()
    {
        const string Connect = """
            import socket, sys
            for path in sys.argv[1:]:
                if socket.socket(socket.AF_UNIX).connect_ex(path.replace("@", "\0", path[0] == "@")) == 0: print(path)
            """;
        var tcp = await Host.ShellAsync("ss -ltnH | awk '{ print $4 }'");
        var sockets = await Host.ShellAsync("ss -lxpH | awk '!/systemd|dbus/ { printf \"%s \", $5 }'");
        return
        [
            .. $"{tcp}\n{await AsStrangerAsync($"/usr/bin/python3 -c '{Connect}' {sockets}")}"
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(address => Regex.Replace(address, @"^(\*|0\.0\.0\.0|\[::\]):", $"{Host.Address}:"))
                .Distinct(),
        ];
    }

    private async Task<string> AsStrangerAsync(string command) =>
        (await Host.ShellAsync($"cd /; exec 2>&1; {Stranger} {command} || true")).Trim();

    public sealed class Nodes() : ClusterFixture(["a", "b", "c"], profile: "wan", serviceManager: true)
    {
        protected override DataDisk DataDisk => new(DatabaseCluster.DataRoot, 1L << 30);

        protected override async Task PrepareAsync()
        {
            await Lab.AddSharedDiskAsync("data", 64 << 20);
            await Lab.AddSharedDiskAsync("volume", 64 << 20);
        }
    }
}
