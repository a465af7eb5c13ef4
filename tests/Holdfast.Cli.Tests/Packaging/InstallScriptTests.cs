using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Packaging;

/// <summary>Runs <c>install</c> below DESTDIR, on small builds whose leash is <c>sleep</c>.</summary>
[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class InstallScriptTests
{
    [Fact]
    public Task An_installed_release_installs_itself_elsewhere_and_uninstalls_without_a_trace() =>
        RunAsync(
            """
            build 1; 1/install
            test -L "$DESTDIR/usr/local/share/man/man1/holdfast.1"
            first=$DESTDIR DESTDIR=$PWD/second
            "$first/opt/holdfast/current/install" --prefix /srv/hf
            test "$(readlink "$first/opt/holdfast/current")" = "$(readlink second/srv/hf/current)"
            grep '^ExecStart=/srv/hf/current/holdfast-leash' second/etc/systemd/system/holdfast.service
            mkdir -p second/var/lib/holdfast; touch second/var/lib/holdfast/node.json
            second/srv/hf/current/install --prefix /srv/hf --uninstall
            test "$(find second ! -type d)" = second/var/lib/holdfast/node.json
            """
        );

    [Fact]
    [Tier(Tier.Integration)]
    public Task A_running_release_and_the_previous_one_are_kept() =>
        RunAsync(
            """
            mkdir -p root/data; ln -s data root/opt
            build 1; 1/install; start
            for version in 2 3 4; do build $version; $version/install; done
            4/install
            test "$(ls root/opt/holdfast/releases | cut -d- -f1 | xargs)" = '1 3 4'
            4/install --uninstall | grep 'still runs'
            test "$(ls root/opt/holdfast/releases | cut -d- -f1 | xargs)" = 1
            """
        );

    [RootFact]
    [Tier(Tier.Integration)]
    public Task Uninstalling_unlocks_the_mount_points_that_the_agent_has_locked() =>
        RunAsync(
            """
            build 1; 1/install
            mkdir -p root/var/lib/holdfast 'root/srv/my data' root/srv/other
            chattr +i 'root/srv/my data' root/srv/other
            printf 'version 1\n/srv/gone\n/srv/my data\n' >root/var/lib/holdfast/locked-mount-points
            unshare --mount sh -ec 'mount -t tmpfs test "root/srv/my data"; 1/install --uninstall'
            touch 'root/srv/my data/file'
            if touch root/srv/other/file; then exit 1; fi
            chattr -i root/srv/other
            test ! -e root/var/lib/holdfast/locked-mount-points
            """
        );

    [Fact]
    public Task Missing_packages_are_the_first_of_the_next_steps() =>
        RunAsync(
            """
            build 1
            test "$(1/install | sed -n '/^Next:/{n;p}')" = '  systemctl enable --now holdfast'
            printf 'echo missing: x, for y: apt-get install %s\n' libssl3 libssl3 etcd-server iproute2 >>1/holdfast
            test "$(1/install | sed -n '/^Next:/{n;p}')" = '  apt-get install iproute2 libssl3'
            """
        );

    [Fact]
    public Task Sleep_is_masked_unless_an_installation_allowed_it() =>
        RunAsync(
            """
            build 1; 1/install --allow-sleep; 1/install
            test ! -L root/etc/systemd/system/sleep.target
            rm root/opt/holdfast/.allow-sleep; 1/install
            test "$(readlink root/etc/systemd/system/sleep.target)" = /dev/null
            """
        );

    [Theory]
    [InlineData("/opt/holdfast")]
    [InlineData("/srv/holdfast")]
    [Tier(Tier.Integration)]
    public Task The_package_takes_over_a_running_installation(string prefix) =>
        RunAsync(
            $"""
            units=root/etc/systemd/system
            build 1; 1/install --prefix {prefix}; start {prefix}
            mkdir $units/multi-user.target.wants
            ln -s /etc/systemd/system/holdfast.service $units/multi-user.target.wants/
            build 2; 2/install --for-package
            test -x root{prefix}/releases/1-*/holdfast
            readlink root{prefix}/current | grep -E '^(releases/2-|/opt/holdfast/current$)'
            test ! -e $units/holdfast.service -a ! -L root/usr/local/share/man/man1/holdfast.1
            test "$(readlink $units/multi-user.target.wants/holdfast.service)" = /lib/systemd/system/holdfast.service
            test "$(readlink root/usr/local/bin/holdfast)" = /opt/holdfast/current/holdfast
            if 1/install 2>errors || 1/install --uninstall 2>>errors; then exit 1; fi
            test "$(grep -c 'installed as a Debian package' errors)" = 2

            echo override >$units/holdfast.service
            2/install --for-package
            2/install --for-package --uninstall
            test "$(find root/etc root/usr ! -type d)" = $units/holdfast.service
            """
        );

    [Fact]
    public Task The_package_is_not_removed_from_a_running_node_and_a_purge_keeps_the_data() =>
        RunAsync(
            $"""
            export DPKG_ROOT=$DESTDIR PATH=$PWD/bin:$PATH
            scripts='{Repository.Root}/packaging/debian'
            mkdir -p bin root/usr/lib root/run/systemd/system root/var/lib/holdfast root/etc/holdfast
            printf '#!/bin/sh\necho $state\n' >bin/systemctl; chmod +x bin/systemctl
            build root/usr/lib/holdfast
            sh "$scripts/postinst" configure
            touch root/var/lib/holdfast/node.json root/etc/holdfast/environment

            for state in active activating deactivating; do
              if state=$state sh "$scripts/prerm" remove 2>errors; then exit 1; fi
              grep 'running cluster node' errors
              state=$state sh "$scripts/prerm" upgrade
              test -x root/opt/holdfast/current/holdfast
            done

            state=inactive sh "$scripts/prerm" remove
            sh "$scripts/postrm" remove
            sh "$scripts/postrm" purge
            test ! -e root/opt/holdfast
            ls root/var/lib/holdfast/node.json root/etc/holdfast/environment
            """
        );

    private static Task<string> RunAsync(string script) =>
        ProductShell.RunAsync(
            $$"""
            export DESTDIR=$PWD/root
            build() {
              mkdir -p $1/share/systemd $1/share/man/man1
              cp '{{Repository.Root}}/install' $1/
              cp '{{Repository.Root}}/packaging/systemd/holdfast.service' $1/share/systemd/
              touch $1/share/man/man1/holdfast.1
              printf '#!/bin/sh\necho holdfast %s\n' $1 >$1/holdfast
              chmod +x $1/holdfast
              cp /bin/sleep $1/holdfast-leash
            }
            start() {
              "root${1:-/opt/holdfast}/current/holdfast-leash" 600 &
              until readlink /proc/$!/exe | grep holdfast-leash; do sleep 0.05; done
            }
            {{script}}
            """
        );
}
