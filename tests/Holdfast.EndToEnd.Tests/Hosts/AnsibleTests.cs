using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Guides;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <summary>The sample playbook, run as its guide says from host a, on hosts that have only the packages.</summary>
[Tier(Tier.Lab), Area(Area.Hosts)]
public sealed class AnsibleTests(AnsibleTests.BareHosts lab) : IClassFixture<AnsibleTests.BareHosts>
{
    private const string Receiver = """
        from http.server import *
        class Hook(BaseHTTPRequestHandler):
            def do_POST(self):
                open("/run/received", "ab").write(self.rfile.read(int(self.headers["Content-Length"])))
                self.send_response(204)
                self.end_headers()
        HTTPServer(("10.0.0.12", 9000), Hook).serve_forever()
        """;

    private DebianHost A => lab.Hosts[0];

    [RootFact]
    public async Task The_playbook_sets_everything_up_and_its_second_run_changes_nothing()
    {
        var guide = new Guide("ansible.md");
        var (first, again) = (guide.Take("Run the playbook"), guide.Take("Change the configuration").Trim());
        guide.AssertAllTaken();
        await lab.Hosts[1].ShellAsync($"systemd-run python3 -c '{Receiver}'");

        Assert.NotEqual(0, await CountChangesAsync(first));

        await lab.Client.ShellAsync("curl -fs -m 2 http://10.0.0.100/");
        await A.ShellAsync("holdfast alert channel test ops");
        await lab.Hosts[1].ShellAsync("test -s /run/received");
        await A.ShellAsync("holdfast policy run site --wait");
        var copy = await A.ShellAsync("holdfast job list | awk '$2 == \"copy\" { print $1 }'");
        await A.ShellAsync($"holdfast job run {copy} --wait");
        await A.ShellAsync("holdfast restore latest:/var/www/html --vault second --target /srv/restored");
        await A.ShellAsync("diff -r /var/www/html /srv/restored");

        var exported = await A.ShellAsync("holdfast config export");
        Assert.Equal(0, await CountChangesAsync(first));
        Assert.Equal(0, await CountChangesAsync($"{again} --check"));
        await A.ShellAsync("sed -i 's/every 1h/every 2h/' ansible/config/backups.yaml");
        Assert.Equal(1, await CountChangesAsync($"{again} --check"));
        Assert.Equal(exported, await A.ShellAsync("holdfast config export"));
        Assert.Equal(1, await CountChangesAsync(again));
        Assert.Contains("every 2h", await A.ShellAsync("holdfast config export"));
        await A.ShellAsync("test -z \"$(find /tmp -name '*.password')\"");
    }

    private async Task<int> CountChangesAsync(string script)
    {
        var output = (await A.RunAsync($"cd ansible\n{script}", TimeSpan.FromMinutes(10))).Succeeded();
        var recap = Regex.Matches(output, @"ok=\d+ +changed=(\d+)");
        Assert.Equal(lab.Hosts.Count, recap.Count);
        return recap.Sum(host => int.Parse(host.Groups[1].Value, null));
    }

    /// <summary>Debian 12 has the oldest <c>ansible-core</c> that the playbook supports.</summary>
    public sealed class BareHosts() : DebianLab("bookworm")
    {
        protected override async Task PrepareAsync()
        {
            foreach (var host in Hosts)
                await host.ShellAsync("apt-get install -y openssh-server python3; systemctl enable --now ssh nginx");
            await Hosts[0].ShellAsync("apt-get install -y ansible-core; cp -r /mnt/checkout/samples/ansible .");
            var key = await Hosts[0].ShellAsync("mkdir -p .ssh; ssh-keygen -qN '' -f .ssh/id_rsa; cat .ssh/id_rsa.pub");
            foreach (var host in Hosts)
            {
                await host.ShellAsync($"mkdir -p .ssh; echo '{key}' >.ssh/authorized_keys");
                await Hosts[0].ShellAsync($"ssh-keyscan {host.Address} >>.ssh/known_hosts");
            }
        }
    }
}
