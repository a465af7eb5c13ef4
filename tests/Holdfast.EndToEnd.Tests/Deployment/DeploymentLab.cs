using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Holdfast.Lab;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Deployment;

/// <summary>A cluster of node a, and a host b with systemd, sshd and sudo, but without Holdfast.</summary>
public sealed class DeploymentLab : IAsyncLifetime
{
    public const string Password = "ssh $(secret) 'of admin";
    public const string ConsoleAddress = "10.77.0.200";

    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    // Root's home and /usr are the machine's own. The recursive bind keeps the machine's systemd units hidden.
    private const string Isolate = """
        sed -i 's|:/root:|:/run/lab/home:|' /etc/passwd
        mount --rbind /usr /usr
        mount -o remount,bind,ro /usr
        for folder in bin local; do
            mkdir /run/lab/usr-$folder /run/lab/usr-$folder.work
            mount -t overlay -o lowerdir=/usr/$folder,upperdir=/run/lab/usr-$folder,workdir=/run/lab/usr-$folder.work overlay /usr/$folder
        done
        """;

    private const string StartSshd = """
        umount /opt/holdfast && rmdir /opt/holdfast
        useradd --home-dir /srv admin
        usermod --password '*' root
        echo 'admin ALL=(ALL) ALL' >/etc/sudoers
        mkdir -p /run/sshd /etc/ssh/lab
        cd /etc/ssh/lab
        for type in ed25519 ecdsa; do ssh-keygen -q -t $type -N '' -f $type; done
        printf '%s\n' "HostKey $PWD/ed25519" "HostKey $PWD/ecdsa" "AuthorizedKeysFile $PWD/keys" 'UsePAM no' >config
        """;

    private LabNetwork? _lab;

    public LabCluster Cluster { get; private set; } = null!;

    public LabHost A { get; private set; } = null!;

    public LabHost B { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        if (new SshFactAttribute().Skip is not null)
            return;
        _lab = await LabNetwork.CreateAsync(
            new LabOptions { ProductFolder = Repository.Product, ServiceManager = true }
        );
        (A, B) = (await _lab.AddHostAsync("a"), await _lab.AddHostAsync("b"));
        Cluster = await LabCluster.CreateAsync(_lab, [A], "wan", management: $"{ConsoleAddress}/24");
        await B.PowerOnAsync();
        await UntilAsync(B, "systemctl show --property Version");
        await A.ShellAsync(Isolate);
        await B.ShellAsync(Isolate);
        await B.ShellAsync(StartSshd);

        var key = await A.ShellAsync(
            "mkdir ~/.ssh; ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519; cat ~/.ssh/*.pub"
        );
        await B.WriteAsync(key, "/etc/ssh/lab/keys");
        await A.WriteAsync(Password, "/tmp/password");
        await B.WriteAsync($"admin:{Password}", "/tmp/account");
        await B.ShellAsync("chpasswd </tmp/account; /usr/sbin/sshd -f /etc/ssh/lab/config");
        await UntilAsync(B, "ss -Hltn sport = :22 | grep -q .");
    }

    public async Task DisposeAsync()
    {
        if (_lab is not null)
            await _lab.DisposeAsync();
    }

    public static Task UntilAsync(LabHost host, string script) =>
        Waiting.UntilAsync(
            async () => (await host.RunAsync(["sh", "-ec", script], Limit)).ExitCode == 0,
            Limit,
            $"'{script}' on {host.Name}",
            TimeSpan.FromMilliseconds(200)
        );

    public async Task<string> FingerprintAsync(string type = "ed25519") =>
        (await B.ShellAsync($"ssh-keygen -lf /etc/ssh/lab/{type}.pub")).Split(' ')[1];

    /// <summary>Lists everything on b that a deployment may change.</summary>
    public Task<string> SnapshotAsync() =>
        B.ShellAsync(
            """
            find /run/lab/opt /run/lab/usr-local /etc/systemd/system /var/lib/holdfast ! -type d -o -name '*holdfast*' | sort
            ls -d /var/cache/holdfast /run/holdfast 2>/dev/null || true
            systemctl is-active holdfast || true
            """
        );

    /// <summary>Evicts b and removes Holdfast from it, as the guide says.</summary>
    public async Task RemoveAsync(bool uninstall = true)
    {
        await Cluster.CommandAsync(A, "node", "evict", "b", "--yes");
        var remove = uninstall ? "/opt/holdfast/current/install --uninstall" : "systemctl stop holdfast";
        var result = await B.RunAsync(["sh", "-ec", $"{remove}; rm -rf /var/lib/holdfast/* /run/holdfast"], Limit);
        Assert.True(result.ExitCode == 0, result.Output);
    }
}

public sealed class SshFactAttribute()
    : TypeFactAttribute([
        ("/lib/systemd/systemd", "systemd"),
        ("/usr/sbin/sshd", "openssh-server"),
        ("/usr/bin/sudo", "sudo"),
    ]);
