using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Types;

/// <summary>A folder of a shared disk for clients of NFS and SMB, by Debian's NFS-Ganesha and Samba.</summary>
[Collection(SharedByDisks.Name)]
[Tier(Tier.Lab), Area(Area.Resources)]
public sealed class FileShareTests(ThreeNodesWithDisk lab, ITestOutputHelper output) : IAsyncLifetime
{
    private const string Address = "10.77.0.190";
    private const string Target = "/srv/files";

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ShareFact]
    public async Task Clients_of_both_protocols_go_on_with_an_open_file_after_a_move_and_a_failover()
    {
        await Cluster.ApplyAsync(lab["a"], Files());
        var owner = await lab.OnlineAsync("files");
        var identity = await IdentityAsync(owner);
        HostProcess[] clients =
        [
            lab.Lab.Client.Start(["/usr/bin/python3", "/opt/services/nfs-client.py", Address, "data", "write", "by-nfs", "/opt/beats/by-nfs"], log: "nfs-client"),
            lab.Lab.Client.Start(["/usr/bin/python3", "/opt/services/smb-client.py", Address, "data", "by-smb", "/opt/beats/by-smb"], log: "smb-client"),
        ];
        await WriteOnAsync("they write");

        await Cluster.MoveAsync(owner, "files", Other(owner).Name);
        Assert.Empty(owner.FindRole("files"));
        await WriteOnAsync("they write on after a move");
        output.WriteLine($"clients stood still for at most {LongestPause("by-nfs")} ms (nfs) and {LongestPause("by-smb")} ms (smb) in a move");

        owner = await lab.OnlineAsync("files");
        await owner.PowerOffAsync();
        await WriteOnAsync("they write on after a failover");
        var taker = await TakenOverAsync(owner);
        output.WriteLine($"clients stood still for at most {LongestPause("by-nfs")} ms (nfs) and {LongestPause("by-smb")} ms (smb) in a failover");

        Assert.DoesNotContain(clients, client => client.HasExited);
        foreach (var client in clients) lab.Lab.Client.Send(client.Id!.Value, Signal.Kill);
        foreach (var file in (string[])["by-nfs", "by-smb"])
        {
            var kept = (await taker.ShellAsync($"cat {Target}/data/{file}")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Trim()).ToHashSet();
            Assert.Empty(lab.Lines(file).Select(line => line.Split(' ')[0]).Except(kept));
        }

        // Each sees what the other wrote, from a server that is who it was.
        Assert.StartsWith("1\n", await ReadAsync($"timeout 20 smbclient -N //{Address}/data -c 'get by-nfs -' 2>/dev/null"), StringComparison.Ordinal);
        Assert.StartsWith("1\n", await ReadAsync($"timeout 20 nfs-cat 'nfs://{Address}/data/by-smb?version=4'"), StringComparison.Ordinal);
        Assert.Equal(identity, await IdentityAsync(taker));
        await owner.PowerOnAsync();
        await lab.AllUpAsync();
    }

    [ShareFact]
    [Slow]
    public async Task A_client_whose_request_was_received_before_the_power_went_is_woken()
    {
        await Cluster.ApplyAsync(lab["a"], Files());
        var owner = await lab.OnlineAsync("files");
        var client = lab.Lab.Client.Start(["/usr/bin/python3", "/opt/services/nfs-client.py", Address, "data", "write", "waiting", "/opt/beats/waiting"], log: "nfs-client");
        var remembered = $"port=$(ss -Htn state established src {Address}:2049 dst {lab.Lab.Client.Address} | sed 's/.*://'); grep -q \"$(printf ':%04X' $port)\\$\" {Target}/.holdfast-share/nfs/connected";
        await lab.UntilAsync(async () => lab.Lines("waiting").Count > 0 && (await owner.RunAsync(["sh", "-c", remembered], ClusterFixture.Limit)).ExitCode == 0, "it writes, and its connection is remembered");

        // The server hangs: its kernel has taken the last request, or it has itself, and nobody answers it.
        owner.Send(Assert.Single(owner.Find(arguments => arguments is [var program, ..] && Path.GetFileName(program) == "ganesha.nfsd")), Signal.Stop);
        await lab.UntilAsync(
            async () => await lab.Lab.Client.ShellAsync($"ss -Htin state established dst {Address}:2049") is var said && said.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, "0", ..]
                && Regex.Match(said, "lastsnd:([0-9]{4,})").Success,
            "the client has waited for an answer for a second, and has nothing to send again");
        await owner.PowerOffAsync();

        var before = lab.Lines("waiting").Count;
        await lab.UntilAsync(() => lab.Lines("waiting").Count > before, "it writes on");
        lab.Lab.Client.Send(client.Id!.Value, Signal.Kill);
        await owner.PowerOnAsync();
        await lab.AllUpAsync();
    }

    [ShareFact]
    public async Task What_a_client_was_told_is_made_is_there_after_a_power_off()
    {
        await Cluster.ApplyAsync(lab["a"], Files());
        var owner = await lab.OnlineAsync("files");
        await lab.RenewedAsync(owner);

        await ClientAsync($"timeout 40 /usr/bin/python3 /opt/services/nfs-client.py {Address} data mkdir made");
        await owner.PowerOffAsync();

        var taker = await TakenOverAsync(owner);
        await taker.ShellAsync($"test -d {Target}/data/made");
        await owner.PowerOnAsync();
        await lab.AllUpAsync();
    }

    [ShareFact]
    public async Task A_share_that_would_not_move_or_that_nobody_may_use_is_refused()
    {
        const string Declared = """
            roles:
              files:
                resources:
                  address: { type: ip-address, address: 10.77.0.190/24 }
                  here: { type: file-share, protocol: smb, path: /srv/local, depends-on: [address] }
                  nobody: { type: file-share, protocol: nfs, path: /srv/local, depends-on: [address] }
            """;

        var error = await Cluster.RefusedAsync(lab["a"], 2, "declaration.invalid", "apply", "-f", await lab["a"].WriteAsync(Declared));

        Assert.Contains("/srv/local is not on a disk in depends-on", error, StringComparison.Ordinal);
        Assert.Contains("list the allowed addresses or networks", error, StringComparison.Ordinal);
    }

    [ShareFact]
    public async Task An_nfs_client_sees_local_writes_at_once()
    {
        const string List = $"timeout 20 nfs-ls 'nfs://{Address}/data/local?version=4'";
        await Cluster.ApplyAsync(lab["a"], Files());
        var owner = await lab.OnlineAsync("files");
        await owner.ShellAsync($"mkdir -m 755 {Target}/data/local; printf 123 >{Target}/data/local/grows");
        Assert.Contains(" 3 grows", await ReadAsync(List), StringComparison.Ordinal);

        await owner.ShellAsync($"cd {Target}/data/local; printf 4567 >>grows; touch added");

        var listed = await ClientAsync(List);
        Assert.Contains(" 7 grows", listed, StringComparison.Ordinal);
        Assert.Contains(" 0 added", listed, StringComparison.Ordinal);
    }

    private static string Files() => $$"""
        roles:
          files:
            restarts: 100 in 15m
            failovers: 100 in 15m
            resources:
              disk: { type: disk, device: /dev/shared/orders, target: {{Target}}, fence: lease }
              folder: { type: script, online: [/usr/bin/install, -d, -o, nobody, -m, "0777", {{Target}}/data], offline: [/usr/bin/true], depends-on: [disk], user: root }
              address: { type: ip-address, address: {{Address}}/24 }
              nfs: { type: file-share, protocol: nfs, path: {{Target}}/data, share: data, clients: [10.77.0.0/24], depends-on: [folder, address] }
              smb: { type: file-share, protocol: smb, path: {{Target}}/data, share: data, no-auth: yes,
                depends-on: [folder, address] }
        """;

    private LabHost Other(LabHost host) => Cluster.Hosts.First(other => other != host && other.IsOn);

    private Task<string> ClientAsync(string script) => lab.Lab.Client.ShellAsync(script);

    private async Task<LabHost> TakenOverAsync(LabHost from)
    {
        var taker = from;
        await lab.UntilAsync(async () => (taker = await lab.OnlineAsync("files", asked: Other(from))) != from, "another node takes it");
        return taker;
    }

    /// <summary>Waits until both clients were told of more.</summary>
    private async Task WriteOnAsync(string what)
    {
        foreach (var file in (string[])["by-nfs", "by-smb"])
        {
            var before = lab.Lines(file).Count;
            await lab.UntilAsync(() => lab.Lines(file).Count > before + 10, $"{what}: {file}");
        }
    }

    private int LongestPause(string file) => lab.Lines(file).Max(line => int.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));

    /// <summary>By what Windows knows a server and its accounts.</summary>
    private static async Task<string> IdentityAsync(LabHost owner) => await owner.ShellAsync($"net -s {Target}/.holdfast-share/smb/smb.conf getlocalsid");

    private async Task<string> ReadAsync(string command)
    {
        var read = "";
        await lab.UntilSafeAsync(async () => await lab.Lab.Client.RunAsync(["sh", "-c", command], ClusterFixture.Limit) is { ExitCode: 0 } result && (read = result.Output.Trim()).Length > 0, command);
        return read;
    }
}
