using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Microsoft.Playwright;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Deployment;

/// <summary>Deploys through a real sshd. Each test leaves b without Holdfast and outside the cluster.</summary>
[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class DeployTests(DeploymentLab lab) : IClassFixture<DeploymentLab>
{
    private const string WrongKey = "SHA256:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

    // The lab has no package archive, so this only puts etcd back. The lists are stale and locked, and a source is broken.
    private const string AptGet = """
        #!/bin/sh
        fail() { echo "E: $1" >&2; exit 100; }
        case $* in *update*)
            test ! -e /tmp/offline || fail 'No route to host'
            test -e /tmp/unlocked || { touch /tmp/unlocked; fail 'Could not get lock /var/lib/apt/lists/lock'; }
            touch /tmp/lists; fail 'Some index files failed to download'
        esac
        test -e /tmp/lists || fail 'Unable to locate package'
        echo "$@" >/tmp/apt; mv /tmp/etcd /usr/bin/etcd
        """;

    private LabHost A => lab.A;

    private LabHost B => lab.B;

    [SshFact]
    public async Task Untrusted_host_keys_refused_logins_and_failed_checks_change_nothing()
    {
        var before = await lab.SnapshotAsync();
        var key = await lab.FingerprintAsync();

        var unknown = await FailsAsync("deploy.host-key-unknown", "root@b");
        Assert.Contains(key, unknown);
        var printFingerprints = unknown.Split('\'')[1].Replace("ssh_host_*_key", "lab/*", StringComparison.Ordinal);
        Assert.Contains(key, await B.ShellAsync(printFingerprints));
        await FailsAsync("deploy.host-key-mismatch", $"root@b --host-key {WrongKey}");
        await A.ShellAsync("echo \"b $(cat ~/.ssh/id_ed25519.pub)\" >~/.ssh/known_hosts");
        await FailsAsync("deploy.host-key-changed", $"root@b --host-key {key}");

        await A.ShellAsync("ssh-keyscan b >~/.ssh/known_hosts");
        Assert.Contains("as voting member b at " + B.Address, await SucceedsAsync("root@b --dry-run"));
        await FailsAsync("deploy.login-refused", "admin@b --ssh-password-file /etc/hostname");
        await FailsAsync("deploy.no-root", "admin@b");
        await B.ShellAsync("echo 'Defaults requiretty' >>/etc/sudoers");
        Assert.Contains("!requiretty", await FailsAsync("deploy.no-root", "admin@b"));
        await B.ShellAsync("sed -i /requiretty/d /etc/sudoers; useradd --home-dir /srv -s /sbin/nologin -p '*' closed");
        Assert.Contains("account is currently not available", await FailsAsync("deploy.no-root", "closed@b"));
        await A.ShellAsync("rm ~/.ssh/known_hosts");

        await B.ShellAsync("mkdir /var/lib/holdfast/etcd; mount -t tmpfs -o noexec tmpfs /opt");
        var failed = await FailsAsync(
            "deploy.check-failed",
            $"root@b --node a --host-key {await lab.FingerprintAsync("ecdsa")}"
        );
        await B.ShellAsync("rmdir /var/lib/holdfast/etcd; umount /opt");
        Assert.Contains("/opt is mounted with noexec", failed);
        Assert.Contains("data of an earlier cluster", failed);
        Assert.Contains("already has a node a", failed);
        await AssertUnchangedAsync(before);
    }

    [SshFact]
    public async Task A_failure_after_the_join_is_rolled_back_and_the_next_attempt_adds_a_voter()
    {
        var before = await lab.SnapshotAsync();
        var login = $"admin@b --ssh-password-file /tmp/password --host-key {await lab.FingerprintAsync()}";
        await RejectNodeApiAsync();

        var failed = await FailsAsync("deploy.test-failed", login);

        await B.ShellAsync("nft delete table inet f");
        Assert.Contains("joined the cluster as b", failed);
        Assert.Contains("The deployment was rolled back.", failed);
        await AssertUnchangedAsync(before);

        await B.WriteAsync(AptGet, "/usr/bin/apt-get");
        await B.ShellAsync("mv /usr/bin/etcd /tmp/etcd; touch /tmp/offline");
        var offline = await FailsAsync("deploy.step-failed", login);
        Assert.Contains("Unable to locate package; E: No route to host. The deployment was rolled back.", offline);
        Assert.DoesNotContain("stay: etcd-server", offline);
        await AssertUnchangedAsync(before);

        await B.ShellAsync("rm /tmp/offline");
        Assert.Contains("Install missing packages with apt-get: etcd-server.", await SucceedsAsync(login));

        Assert.EndsWith(" etcd-server\n", await B.ShellAsync("cat /tmp/apt"));
        Assert.True((await lab.Cluster.NodeAsync(A, "b")).GetProperty("voter").GetBoolean());
        await B.ShellAsync("systemctl is-enabled holdfast; test ! -e /opt/holdfast-deploy; holdfast node test a");
        var repeated = await FailsAsync("deploy.check-failed", login + " --node c");
        Assert.Contains("already belongs to a cluster", repeated);
        Assert.DoesNotContain("empty /var/lib/holdfast", repeated);
        await AssertNoSecretsAsync();
        await lab.RemoveAsync();
    }

    [SshFact]
    [Slow]
    public async Task Interruptions_are_rolled_back_and_keep_an_existing_installation()
    {
        var before = await lab.SnapshotAsync();
        var login = $"root@b --host-key {await lab.FingerprintAsync()}";
        const string Ssh = "$(pgrep --parent $deploy --exact ssh)";

        var interrupted = await InterruptAsync(login, after: "copied the release", "kill -INT $deploy");
        Assert.Equal(130, interrupted.ExitCode);
        Assert.Contains("was interrupted. The deployment was rolled back.", interrupted.Output);
        await AssertUnchangedAsync(before);

        // Without anybody to tell it, the host cleans up by itself.
        await InterruptAsync(login, after: "copied the release", "kill -KILL $deploy");
        await DeploymentLab.UntilAsync(B, "test ! -e /opt/holdfast-deploy");
        await AssertUnchangedAsync(before);

        // After the join it must not, because the cluster needs its vote.
        await RejectNodeApiAsync();
        await InterruptAsync(login, after: "joined the cluster", "kill -KILL $deploy");
        await DeploymentLab.UntilAsync(B, "! pgrep --full 'bash --norc -[s]'");
        Assert.Contains("holdfast node evict", await B.ShellAsync("! /opt/holdfast-deploy/undo"));
        await B.ShellAsync("nft delete table inet f; systemctl is-active holdfast");
        await lab.Cluster.CommandAsync(A, "node", "evict", "b", "--yes");
        await B.ShellAsync("/opt/holdfast-deploy/undo --evicted");
        await AssertUnchangedAsync(before);

        // If the rollback cannot reach the host, the command that it names finishes the work.
        await RejectNodeApiAsync();
        var unreachable = await InterruptAsync(
            login,
            after: "joined the cluster",
            $"printf 'Host b\\nPort 1\\n' >~/.ssh/config; kill {Ssh}"
        );
        await A.ShellAsync("rm ~/.ssh/config");
        Assert.Contains("could not be cleaned up", unreachable.Output);
        await B.ShellAsync($"nft delete table inet f; {unreachable.Output.Split("run '")[^1].Split('\'')[0]}");
        await AssertUnchangedAsync(before);

        await SucceedsAsync(login);
        await lab.RemoveAsync(uninstall: false);
        await B.ShellAsync("echo kept >/var/lib/holdfast/note; systemctl start holdfast");
        await DeploymentLab.UntilAsync(B, "/usr/local/bin/holdfast events");
        await RejectNodeApiAsync();
        var lost = await InterruptAsync(login, after: "joined the cluster", $"kill {Ssh}");
        await B.ShellAsync("nft delete table inet f");
        Assert.Contains("installed already", lost.Output);
        Assert.Contains("The deployment was rolled back.", lost.Output);
        await B.ShellAsync(
            "cd /var/lib/holdfast; test -e note -a ! -e node.json -a ! -e trust; systemctl is-active holdfast"
        );

        // A cancelled token admits nobody, and cancelling a used one spares a later node of the same name.
        string[] join = ["node", "join", "--client", "--address", B.Address, "--token"];
        var (cancelled, used) = (await lab.Cluster.TokenAsync(A), await lab.Cluster.TokenAsync(A));
        await CancelAsync(cancelled);
        await lab.Cluster.RefusedAsync(B, 6, "token.unknown", [.. join, cancelled]);
        await lab.Cluster.CommandAsync(B, [.. join, used]);
        await lab.RemoveAsync(uninstall: false);
        await SucceedsAsync(login);
        await CancelAsync(used);
        await lab.Cluster.CommandAsync(A, "node", "test", "b");
        await lab.RemoveAsync();

        Task CancelAsync(string token) =>
            A.ShellAsync(
                $"curl -sf -X DELETE --unix-socket /run/holdfast/agent.sock http://a/v1/tokens/{token.Split('.')[1]}"
            );
    }

    [SshFact]
    public async Task A_terminal_confirms_the_key_and_gives_the_password_through_a_jump_host()
    {
        var result = await RunAsync(
            """
            ssh-keyscan b >~/.ssh/known_hosts
            printf 'Host behind\nHostName 127.0.0.1\nProxyJump root@b\nPubkeyAuthentication no\n' >~/.ssh/config
            trap 'rm ~/.ssh/known_hosts ~/.ssh/config' EXIT
            shown() { until grep -q "$1\|Script done" /tmp/screen; do sleep 0.1; done; }
            : >/tmp/screen
            { shown 'y/N'; echo y; shown 'Password for'; cat /tmp/password; shown 'Dry run'; } |
                TERM=dumb script -qefc 'holdfast node deploy admin@behind --dry-run' /tmp/screen
            """
        );

        Assert.True(result.ExitCode == 0, result.Output);
        Assert.Contains(await lab.FingerprintAsync(), result.Output);

        // Only the ssh that leads the session gets the password; that of a jump host is its child.
        const string AskPass = "HOLDFAST_SSH_SECRET=word setsid -w bash -c";
        Assert.Equal("word\n", (await RunAsync($"{AskPass} 'holdfast prompt; :'")).Output);
        Assert.Equal("", (await RunAsync($"{AskPass} '(holdfast prompt; :); :'")).Output);
    }

    [SshFact]
    public async Task The_console_shows_the_fingerprint_and_the_checks_and_deploys_a_client()
    {
        await lab.Cluster.WaitOnlineAsync("management");
        var oneTime = await lab.Cluster.QueryAsync(A, "console", "password", "anna", "--level", "admin");
        var privateKey = await A.ShellAsync(
            "cp ~/.ssh/id_ed25519 /tmp/key; ssh-keygen -qp -N 'a passphrase' -f /tmp/key >/dev/null; cat /tmp/key"
        );
        await using var browser = await LabBrowser.StartAsync(lab.Cluster.Lab.Client);
        await using var window = await browser.OpenAsync(A.Address);
        var page = window.Page;
        await window.LoadAsync("/");
        await page.Locator("input[name=username]").FillAsync("anna");
        await page.Locator("input[name=password]").FillAsync(oneTime.Text("oneTimePassword"));
        await window.PressAsync("Sign in");
        await page.Locator("input[name=new-password]").FillAsync("a quiet harbour at night");
        await page.Locator("input[name=new-password-again]").FillAsync("a quiet harbour at night");
        await window.PressAsync("Sign in");
        await window.HeadingAsync("Overview");
        await window.GoAsync("/nodes", "Nodes");

        await window.PressAsync("Add machine");
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Host" }).FillAsync("b");
        await page.GetByRole(AriaRole.Textbox, new() { Name = "User" }).FillAsync("admin");
        await page.GetByRole(AriaRole.Radio, new() { Name = "Private key" }).CheckAsync();
        await page.GetByLabel("SSH private key").FillAsync(privateKey);
        await page.GetByLabel("Passphrase").FillAsync("a passphrase");
        await page.GetByLabel("sudo password").FillAsync(DeploymentLab.Password);
        await page.GetByRole(AriaRole.Radio, new() { Name = "Backup client" }).CheckAsync();
        await window.KeepAsync("deploy-form");
        await window.PressAsync("Connect");
        await window.SeesAsync(await lab.FingerprintAsync());
        await window.PressAsync("Trust and check");
        await window.SeesAsync("The host belongs to no cluster.");
        await window.PressAsync("Deploy");
        await page.GetByText($"Deployed client b at {B.Address}.")
            .Or(page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Alert))
            .WaitForAsync(new() { Timeout = (float)DeploymentLab.Limit.TotalMilliseconds });
        await window.KeepAsync("deploy-done");

        Assert.Contains("tested the connection", await page.GetByRole(AriaRole.Dialog).InnerTextAsync());
        Assert.Equal("client", (await lab.Cluster.NodeAsync(A, "b")).Text("kind"));
        await B.ShellAsync("test ! -L /etc/systemd/system/sleep.target");
        Assert.Matches(
            "anna.*POST /v1/hosts/b/deploy: done",
            await A.ShellAsync("grep /hosts/ /var/lib/holdfast/events.jsonl")
        );
        await AssertNoSecretsAsync();
        await lab.RemoveAsync();
    }

    private Task<string> RejectNodeApiAsync() =>
        B.ShellAsync(
            "nft 'add table inet f; add chain inet f i { type filter hook input priority 0; tcp dport 7443 reject with tcp reset; }'"
        );

    private Task<CommandResult> RunAsync(string script) => A.RunAsync(["bash", "-c", script], DeploymentLab.Limit);

    private async Task<string> SucceedsAsync(string arguments)
    {
        var result = await RunAsync($"holdfast node deploy {arguments}");
        Assert.True(result.ExitCode == 0, result.Output);
        return result.Output;
    }

    private async Task<string> FailsAsync(string code, string arguments)
    {
        var result = await RunAsync($"holdfast node deploy {arguments}");
        Assert.True(
            result.ExitCode != 0 && result.Output.Contains($"[{code}]", StringComparison.Ordinal),
            result.Output
        );
        return result.Output;
    }

    private Task<CommandResult> InterruptAsync(string arguments, string after, string interrupt) =>
        RunAsync(
            $"""
            : >/tmp/log
            env --default-signal=INT holdfast node deploy {arguments} >/tmp/log 2>&1 & deploy=$!
            until grep -q '{after}' /tmp/log || ! kill -0 $deploy; do sleep 0.05; done
            {interrupt}
            wait $deploy; status=$?
            cat /tmp/log; exit $status
            """
        );

    private async Task AssertUnchangedAsync(string before)
    {
        Assert.Equal(before, await lab.SnapshotAsync());
        Assert.Equal(
            ["a"],
            (await lab.Cluster.SeeAsync(A, "nodes")).EnumerateArray().Select(node => node.Text("name"))
        );

        // A write, which would fail if the stopped host still counted for the quorum.
        await lab.Cluster.CommandAsync(A, "node", "resume", "a");
    }

    private async Task AssertNoSecretsAsync()
    {
        foreach (var host in new[] { A, B })
        {
            const string Search =
                "grep -rlaE -e 'of admin|a passphrase|OPENSSH PRIVATE|hf1\\.[0-9a-f]{12}\\.' /var/lib/holdfast";
            Assert.Equal("", await host.ShellAsync(Search + " 2>/dev/null || true"));
        }
    }
}
