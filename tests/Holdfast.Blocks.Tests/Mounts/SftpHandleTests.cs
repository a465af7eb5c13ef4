using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Mounts;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class SftpHandleTests
{
    [Fact]
    public async Task The_limit_on_connections_also_limits_open_handles()
    {
        using var workspace = await Workspace.CreateAsync();

        await workspace.ShellAsync(
            """
            printf '#!/bin/sh\nulimit -n 12; exec /usr/lib/openssh/sftp-server\n' > server; chmod +x server
            set -- $1 --vault "sftp:server:$PWD/vault" -o sftp.command="$PWD/server" -o sftp.connections=2 --give-up-after 0s
            $1 backup server "${@:2}"; $1 vault check --read-data "${@:2}"
            """
        );
    }
}
