using Holdfast.EndToEnd.Tests.Guides;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <content>The guide to containers, with Debian's Podman.</content>
public abstract partial class DebianHostTests
{
    // The image appends its node's name to a file on the volume, and syncs it.
    private const string PrepareImage = """
        ! podman image exists localhost/shop:1 2>/dev/null || exit 0
        apt-get install -y podman crun podman-compose busybox-static
        printf '%s\n' [storage] 'driver = "vfs"' 'graphroot = "/var/lib/containers/storage"' \
          'runroot = "/run/containers/storage"' >/etc/containers/storage.conf
        printf '%s\n' [containers] 'pids_limit = 0' 'keyring = false' 'default_sysctls = []' \
          'default_ulimits = []' >/etc/containers/containers.conf
        mkdir -p image/bin
        cp /bin/busybox image/bin
        echo "trap exit TERM; while busybox sleep 0.2; do echo $(hostname) >>/data/log; busybox sync /data/log; done" \
          >image/shop-loop
        tar -C image -c . | podman import --change 'CMD ["/bin/busybox", "sh", "/shop-loop"]' \
          --change 'ENV PATH=/bin' - localhost/shop:1
        """;

    private const string Activity =
        "for id in $(pgrep -f '^/bin/busybox sh /shop-loop'); do cat /proc/$id/schedstat; done";

    [RootFact]
    public async Task A_script_that_starts_a_container_gets_a_lasting_warning()
    {
        await OnAllAsync("printf '#!/bin/sh\\ndocker compose up\\nsleep infinity\\n' >/opt/up; chmod +x /opt/up");

        var created = await A.RunAsync("holdfast role create app --process /opt/up --wait");

        Assert.Contains("uses docker in /opt/up", created.Errors);
        await C.UntilAsync($"{Status} | grep 'uses docker in /opt/up'");
    }

    protected async Task RunsOnOneNodeAsync(string section)
    {
        var guide = new Guide("containers.md");
        await OnAllAsync(PrepareImage);
        await OnAllAsync(guide.Take(section));
        await A.ShellAsync("mkfs.ext4 -qF /dev/sdb");
        try
        {
            await A.ShellAsync(
                guide
                    .Take("Create the role")
                    .Replace("/dev/mapper/shop", "/dev/sdb, fence: lease", StringComparison.Ordinal)
                    .Replace("[a, b]", "[c, a]", StringComparison.Ordinal)
            );
            await C.UntilAsync("grep c /srv/shop/log");
            Assert.DoesNotContain("shop", await C.ShellAsync("holdfast cluster status 2>&1 | grep -i warning || :"));

            await Client.ShellAsync("ip link set vb-c nomaster");
            await A.UntilAsync("grep a /srv/shop/log");
            await Safety.CheckAsync(() =>
                C.ShellAsync($"before=$({Activity}); sleep 1; test \"$before\" = \"$({Activity})\"")
            );
            await Client.ShellAsync("ip link set vb-c master br0");
            await C.UntilAsync($"test -z \"$({Activity})\"");
            await UntilAllUpAsync();

            await A.UntilAsync("holdfast role move shop --to c --wait");
            await C.UntilAsync("test $(uniq /srv/shop/log | paste -sd '') = cac");
            await A.ShellAsync($"test -z \"$({Activity})\"");
            await C.ShellAsync(
                """
                export HOLDFAST_VAULT=$(mktemp -d)/vault HOLDFAST_PASSWORD=secret
                holdfast vault init
                holdfast backup /srv/shop
                holdfast restore latest --target $HOLDFAST_VAULT.restored
                test $(uniq $HOLDFAST_VAULT.restored/srv/shop/log | paste -sd '') = cac
                """
            );
        }
        finally
        {
            await Client.ShellAsync("ip link set vb-c master br0");
            await UntilAllUpAsync();
            await DeleteRolesAsync();
            await OnAllAsync(
                "rm -rf /etc/shop /etc/systemd/system/shop.service /etc/containers/systemd/*; systemctl daemon-reload"
            );
        }
    }
}
