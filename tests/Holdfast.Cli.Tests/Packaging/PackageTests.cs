using Holdfast.Cli.Tests.Files;
using Holdfast.Linux.Processes;

namespace Holdfast.Cli.Tests.Packaging;

/// <summary>Packs the build in <c>dist/</c>.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade)]
public sealed class PackageTests
{
    [Fact]
    [Slow]
    public async Task Both_packages_hold_the_same_release_and_the_deb_declares_what_it_needs()
    {
        var output = await ProductShell.RunAsync(
            $"""
            '{Repository.Root}/packaging/package' '{Repository.Root}/dist' .
            dpkg-deb --extract holdfast_*_amd64.deb deb
            test -L deb/usr/bin/holdfast
            ls deb/lib/systemd/system/holdfast.service deb/usr/share/man/man1/holdfast-role-move.1.gz
            ls deb/usr/share/bash-completion/completions/holdfast deb/usr/share/zsh/vendor-completions/_holdfast
            ls deb/usr/share/holdfast/monitoring/prometheus-rules.yml deb/usr/share/holdfast/monitoring/grafana-dashboard.json
            ls deb/usr/share/fish/vendor_completions.d/holdfast.fish deb/usr/lib/holdfast/console/index.html
            tar -xf holdfast-*-linux-x64.tar.gz
            diff -r holdfast-*/ deb/usr/lib/holdfast
            DESTDIR=$PWD/root holdfast-*/install
            env -i root/opt/holdfast/current/holdfast --version
            echo "packages: $(dpkg-deb --field holdfast_*.deb Depends Recommends Suggests | xargs),"
            """
        );

        var declared = output.Split('\n').Last(line => line.StartsWith("packages: ", StringComparison.Ordinal));
        // An essential package must not be declared.
        foreach (var needed in Prerequisite.All.Where(needed => needed.Package != "util-linux"))
            Assert.Matches($" {needed.Package}[ ,]", declared);
    }

    [Theory]
    [InlineData("lvcreate", "Install the package lvm2")]
    [InlineData("/usr/lib/postgresql/15/bin/pg_waldump", "Install the package postgresql")]
    [InlineData("mbstream", "Install the package mariadb-backup")]
    [InlineData("unheard-of", "Install the package that provides unheard-of")]
    public void A_missing_program_is_named_with_its_package(string program, string hint) =>
        Assert.Equal(hint, DebianPackages.InstallHint(program));

    [RootFact]
    [Slow]
    public Task The_package_installs_upgrades_and_uninstalls_on_a_minimal_system() =>
        ProductShell.RunAsync(
            $"'{Repository.Root}/tests/Holdfast.Cli.Tests/Packaging/boot-minimal-system.sh'",
            limit: TimeSpan.FromMinutes(20)
        );
}
