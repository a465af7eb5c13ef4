using Holdfast.Blocks.Tests.Iscsi;
using Holdfast.Blocks.Tests.Support;
using static Holdfast.Blocks.Tests.Disks.DiskWorld;

namespace Holdfast.Blocks.Tests.Disks;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class DiskCommandTests
{
    private const string Iqn = "iqn.2026-01.test.holdfast:disks";

    [Fact]
    [Slow]
    public async Task A_served_disk_is_backed_up_and_moved_and_continues_on_the_target_after_a_kill()
    {
        await using var world = await CreateAsync();
        var (space, portal) = (world.Space, FreePortal());
        var server = await ServeAsync();
        await WriteAsync(1, 3 * MiB);

        (await space.HoldfastAsync("recovery", "backup", "lab", "--disk", "1")).FailedWith("overlay.not-found");
        (await space.HoldfastAsync("recovery", "backup", "lab")).Succeeded();
        (
            await space.HoldfastAsync(
                "export",
                "latest",
                "--host",
                "recovery-lab",
                "--format",
                "raw",
                "--target",
                space["saved"]
            )
        ).Succeeded();
        world.AssertContent(await File.ReadAllBytesAsync(space["saved"]));

        (await space.HoldfastAsync("recovery", "mirror", "lab", "--target", space["target"])).Succeeded();
        Assert.Contains(
            "holdfast recovery mirror lab --finish",
            (await space.HoldfastAsync("recovery", "show", "lab", "--wait")).Succeeded()
        );
        Assert.Contains("overwrites its target", (await space.HoldfastAsync("recovery", "stop", "lab")).Errors);
        server = await ServeAsync();
        (await space.HoldfastAsync("recovery", "show", "lab", "--wait")).Succeeded();
        (await space.HoldfastAsync("recovery", "mirror", "lab", "--finish")).Succeeded();
        await WriteAsync(2, 4 * MiB);
        await server.KillAsync();
        server = await ServeAsync();
        await WriteAsync(3, 5 * MiB);
        (await server.StopAsync()).Succeeded();
        (await space.HoldfastAsync("recovery", "discard", space["state"], "--yes")).Succeeded();

        world.AssertContent(await File.ReadAllBytesAsync(space["target"]));

        async Task<TestProcess> ServeAsync()
        {
            var program = space.StartHoldfast(
                "iscsi",
                "serve",
                "latest",
                "--listen",
                portal,
                "--iqn",
                Iqn,
                "--state",
                space["state"],
                "--name",
                "lab"
            );
            await program.WaitForOutputAsync(Iqn);
            return program;
        }

        async Task WriteAsync(byte value, int offset)
        {
            var write = $"write -P {value} {offset} 4k";
            (
                await space.RunAsync("qemu-io", "-f", "raw", "-c", write, "-c", "flush", $"iscsi://{portal}/{Iqn}/0")
            ).Succeeded();
            world.Content.AsSpan(offset, 4096).Fill(value);
        }
    }

    [Fact]
    public async Task Waiting_for_a_mirror_fails_when_the_mirror_does()
    {
        await using var world = await CreateAsync();
        var space = world.Space;
        world.DamagePack();
        await ServedTarget.StartAsync(space, "state", "latest", "--name", "lab");

        (await space.HoldfastAsync("recovery", "mirror", "lab", "--target", space["target"])).Succeeded();

        (await space.HoldfastAsync("recovery", "show", "lab", "--wait")).FailedWith("mirror.failed");
    }

    private static string FreePortal() => $"127.0.0.1:{TestPorts.Reserve()}";
}
