using System.Diagnostics.CodeAnalysis;
using Holdfast.Linux.Processes;

namespace Holdfast.Vault.Tests.Backends;

/// <summary>OpenSSH's sshd on loopback. Neither it nor its clients use any key or setting of the account.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class SshServer : IAsyncLifetime
{
    private readonly TempDirectory _folder = new("holdfast-sshd-");
    private ChildProcess? _sshd;

    public int Port { get; private set; }

    /// <summary>Gets the path of a key or configuration file, such as <c>config</c>.</summary>
    public string this[string name] => Path.Join(_folder.Path, name);

    public string Location(string path) => $"sftp://{Environment.UserName}@127.0.0.1:{Port}/{path}";

    public async Task InitializeAsync()
    {
        Port = TestPorts.Reserve();
        var script = $"""
            for key in host user stranger; do ssh-keygen -q -t ed25519 -N '' -f $key; done
            for key in host stranger; do echo "[127.0.0.1]:{Port} $(cat $key.pub)" >$key.known; done
            cat >config <<END
            UserKnownHostsFile $PWD/host.known
            GlobalKnownHostsFile /dev/null
            IdentityFile $PWD/user
            IdentityAgent none
            KexAlgorithms curve25519-sha256
            RequestTTY force
            RemoteCommand tmux
            END
            sed 's,/user$,/stranger,' config >stranger.config
            cat >sshd_config <<END
            ListenAddress 127.0.0.1:{Port}
            HostKey $PWD/host
            AuthorizedKeysFile $PWD/user.pub
            PidFile none
            StrictModes no
            UsePAM {(Environment.IsPrivilegedProcess ? "yes" : "no")}
            PermitUserRC no
            Subsystem sftp internal-sftp
            END
            test $(id -u) != 0 || mkdir -p /run/sshd
            exec /usr/sbin/sshd -D -e -f sshd_config
            """;
        _sshd = ChildProcess.StartTethered(new("sh", ["-ec", script]) { WorkingDirectory = _folder.Path });
        Assert.StartsWith("Server listening", await _sshd.StandardError.ReadLineAsync(), StringComparison.Ordinal);
        _ = _sshd.ReadLinesAsync(_ => { });
    }

    public Task DisposeAsync()
    {
        _sshd?.Dispose();
        _folder.Dispose();
        return Task.CompletedTask;
    }
}
