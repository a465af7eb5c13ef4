using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Holdfast.Lab.Clusters;
using Microsoft.Playwright;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Management;

[Collection(ManagedCluster.Name)]
[Slow]
[Tier(Tier.Lab), Area(Area.Management)]
public sealed class GuestManagementTests(ThreeManagedNodes lab) : IAsyncLifetime
{
    private readonly LabGuest _guest = new(lab, "/opt/beats");

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task A_paused_guest_has_an_alert_until_it_has_resumed()
    {
        var serving = await lab.ServingAsync();
        await _guest.StartAsync("disk-bus: scsi");
        var serial = await _guest.OpenConsoleAsync(lab["a"]);
        var qemu = Assert.Single(lab["a"].Find(arguments => arguments is ["qemu-system-x86_64", ..]));
        await LimitFileSizeAsync("1048576");

        await _guest.TypeAsync(CountingGuest.WriteFar);

        await lab.UntilAsync(HasAlertAsync, "the alert opens");
        await LimitFileSizeAsync("unlimited");
        await lab.UntilAsync(async () => !await HasAlertAsync(), "the alert closes");
        await _guest.CountsAsync(boots: 1);
        await _guest.CloseAsync(serial);

        async Task LimitFileSizeAsync(string bytes) =>
            (
                await TestProcess.RunAsync(
                    "setpriv",
                    "--reuid=65530",
                    "--regid=65530",
                    "--clear-groups",
                    "prlimit",
                    $"--pid={qemu}",
                    $"--fsize={bytes}:"
                )
            ).Succeeded();

        async Task<bool> HasAlertAsync() =>
            (await lab.Cluster.CommandAsync(serving, "alert", "list", "--json")).Contains(
                "vm-paused",
                StringComparison.Ordinal
            );
    }

    [BrowserFact]
    public async Task The_screen_takes_keys_follows_a_migration_and_ends_with_the_session()
    {
        var serving = await lab.ServingAsync();
        var oneTime = (await lab.Cluster.QueryAsync(serving, "console", "password", "vera", "--level", "admin")).Text(
            "oneTimePassword"
        );
        await _guest.StartAsync();
        var serial = await _guest.OpenConsoleAsync(lab["a"]);
        await using var browser = await LabBrowser.StartAsync(lab.Lab.Client);
        await using var window = await browser.OpenAsync(lab.Cluster.Hosts.First(host => host != serving).Address);
        await window.Page.GotoAsync("/");
        await window.Page.EvaluateAsync(
            """
            password => fetch('/api/v1/session', {
              method: 'POST',
              headers: { 'Content-Type': 'application/json' },
              body: JSON.stringify({ name: 'vera', password, newPassword: 'a quiet harbour at night' }),
            }).then(answer => answer.status)
            """,
            oneTime
        );
        await window.LoadAsync("/roles/vm");

        await window.PressAsync("Open screen");
        await TypeAsync("123");
        await lab.Cluster.MoveAsync(serving, LabGuest.Name, "b");
        await _guest.ToldAsync("opened the screen console of vm on b");
        await _guest.ShowsAsync("Connected to vm on b");
        await TypeAsync("456");
        await window.PressAsync($"Resize {_guest.Disk}");
        await window.PressAsync("Resize");
        await window.SeesAsync("has grown");
        await window.KeepAsync("guest-screen", wholePage: true);

        await _guest.CloseAsync(serial);
        Assert.Empty(await window.AxeFaultsAsync());
        await lab.Cluster.CommandAsync(serving, "console", "password", "vera");
        await window.SeesAsync("Waiting for the guest");
        await lab.UntilAsync(
            async () =>
                (await lab.Cluster.CommandAsync(serving, "audit")).Contains("/vm/screen", StringComparison.Ordinal),
            "the audit log has the screen"
        );

        // The guest sends the keys of its keyboard to its serial port.
        async Task TypeAsync(string keys)
        {
            await window.SeesAsync("Connected. Click");
            await window.Page.Locator(".guest-screen canvas").ClickAsync();
            await window.Page.Keyboard.TypeAsync(keys, new KeyboardTypeOptions { Delay = 100 });
            await _guest.ShowsAsync(keys);
        }
    }
}
