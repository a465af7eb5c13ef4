using Holdfast.Console.Tests;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Microsoft.Playwright;
using Xunit;
using static Holdfast.EndToEnd.Tests.DisasterRecovery.LostSite;

namespace Holdfast.EndToEnd.Tests.DisasterRecovery;

[Tier(Tier.Lab), Area(Area.Disaster)]
public sealed class ClusterRebuildTests(LostSite site) : IClassFixture<LostSite>
{
    [ClusterFact]
    [Slow]
    public Task A_rebuild_overwrites_no_file_and_resumes_until_all_services_run() => RebuildAsync(site);

    [BrowserFact]
    [Slow]
    public async Task A_rehearsal_from_the_console_restores_the_data_and_leaves_the_vault_and_addresses_alone()
    {
        const string ListVault = $"find {Vault} -type f ! -path '*/locks/*' | sort";
        var host = await site.CreateReplacementAsync("spare");
        try
        {
            var vault = await RunAsync(host, ListVault);
            await StartRehearsalAsync(host);

            // The rebuild replaces the console's users.
            await RunAsync(host, "until [ -e /srv/local/note ]; do sleep 1; done");
            Assert.Contains(
                "No snapshot is pinned",
                await RunAsync(host, $"holdfast vault pins -r {Vault} -p /opt/beats/key")
            );
            await RunAsync(host, "while [ -e /var/lib/holdfast/recover/current.json ]; do sleep 1; done");

            await AssertFilesAsync(host);
            await RunAsync(host, "[ -e /srv/shop/data/recovery.signal ]; ! pgrep 'postgres|qemu'");
            Assert.False(await host.HasAddressAsync("10.77.0.150"));
            Assert.Equal(vault, await RunAsync(host, ListVault));
        }
        finally
        {
            await host.PowerOffAsync();
        }
    }

    internal static async Task RebuildAsync(LostSite site)
    {
        var host = await site.CreateReplacementAsync("x");
        try
        {
            var recover = $"holdfast recover cluster --vault office --yes --devices {DevicesOf(host)}";
            var refusal = await RunAsync(host, $"mkdir /srv/local; echo mine >/srv/local/note; ! {recover}");
            Assert.True(refusal.Contains("would overwrite /srv/local/note", StringComparison.Ordinal), refusal);
            Assert.Contains("Backups stay paused", refusal);
            Assert.Equal("mine", await RunAsync(host, "cat /srv/local/note; ! pgrep 'postgres|qemu'"));

            var resumed = await RunAsync(host, $"rm /srv/local/note; {recover} 2>&1");
            Assert.Contains("(done)", resumed);
            Assert.Contains("The server started timeline 2 at", resumed);

            await AssertFilesAsync(host);
            await RunAsync(host, $"pgrep qemu; until {Sql} 'select pg_is_in_recovery()' | grep -x f; do sleep 1; done");
            Assert.Equal("only in the WAL", await RunAsync(host, $"{Sql} 'table notes'"));
            Assert.True(await IsFleetPausedAsync());

            foreach (var job in (await site.Cluster.SeeAsync(host, "jobs")).EnumerateArray())
                Assert.True(
                    (job.Text("kind") is "prune" or "check") == (job.Text("status") == "paused"),
                    job.ToString()
                );

            await RunAsync(host, "holdfast recover cluster --vault office --complete --yes");
            Assert.False(await IsFleetPausedAsync());
        }
        finally
        {
            await host.PowerOffAsync();
        }

        async Task<bool> IsFleetPausedAsync() =>
            (await site.Cluster.SeeAsync(host, "fleet"))
                .GetProperty("server")
                .TryGetProperty("retentionPausedSince", out var since) && since.GetString() is not null;
    }

    private static async Task AssertFilesAsync(LabHost host) =>
        Assert.Equal(
            "local\narchived\nguest",
            await RunAsync(host, "head -qn1 /srv/local/note /srv/archive/note /srv/local/vm/disk.raw")
        );

    private async Task StartRehearsalAsync(LabHost host)
    {
        var user = await site.Cluster.QueryAsync(host, "console", "password", "anna", "--level", "admin");
        await using var browser = await LabBrowser.StartAsync(site.Lab.Client);
        await using var window = await browser.OpenAsync(ThreeManagedNodes.Address);
        await Management.ConsoleTests.SignInFirstAsync(window, user.Text("oneTimePassword"));
        await window.GoAsync("/disaster-recovery", "Disaster recovery");
        await window.Page.GetByLabel("Everything is lost but the vault").CheckAsync();
        await window.PressAsync("Next");
        await window.Page.GetByLabel("Devices").First.FillAsync(DevicesOf(host));
        await window.Page.GetByLabel("Rehearse").CheckAsync();
        await window.PressAsync("Show plan");
        await window.PressAsync("Start recovery…");
        await window.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Textbox).FillAsync("lab");
        await window.PressAsync("Start recovery");
        await window.Page.WaitForURLAsync("**/operations/**");
    }
}

[Tier(Tier.Lab), Area(Area.Upgrade)]
public sealed class ReleasedClusterRebuildTests(LostReleasedSite site) : IClassFixture<LostReleasedSite>
{
    [ClusterFact]
    [Slow]
    public Task A_cluster_is_rebuilt_from_the_manifest_and_backups_of_the_newest_release() =>
        ClusterRebuildTests.RebuildAsync(site);
}
