using Holdfast.Blocks.Scsi.Reservations;
using Holdfast.Blocks.Tests.Disks;
using Holdfast.Blocks.Tests.Hydration;
using Holdfast.Blocks.Tests.Iscsi;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Blocks.Tests.Recoveries;

/// <summary>What stop, discard and resume refuse, and what happens while the vault is unreachable.</summary>
[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class RecoveryGuardTests
{
    [RootFact]
    public async Task A_restore_in_use_refuses_stop_and_discard_and_stays_pinned()
    {
        using var lab = await InstantLab.BackedUpAsync(1000);
        var space = lab.Workspace;
        var server = await lab.StartAsync(InstantLab.Paused, "--name", "files");

        await using (File.OpenRead($"{lab.Target}/f0"))
        {
            (await space.HoldfastAsync("recovery", "discard", "files", "--yes")).FailedWith("recovery.in-use");
            Assert.Equal(1, await lab.CountPinsAsync());
            (await space.HoldfastAsync("recovery", "stop", "files")).FailedWith("recovery.in-use");
        }

        await lab.AssertSameContentAsync();
        await lab.HydratedAsync();
        var output = (await space.HoldfastAsync("recovery", "discard", "files")).Succeeded();

        Assert.Equal("Stopped files. Its restored files are kept.", output.Trim());
        (await server.WaitForExitAsync()).Succeeded();
        await lab.AssertSameContentAsync();
    }

    [Fact]
    public async Task A_target_with_an_image_file_is_discarded_only_with_confirmation()
    {
        using var space = await Workspace.CreateAsync();
        var image = ServedTarget.CreateImage(space, "image", 1 << 20);
        await ServedTarget.StartAsync(space, "state", "--image", image, "--name", "lun");
        var twin = ServedTarget.Arguments(space["twin"], "--image", image, "--name", "lun");

        (await space.HoldfastAsync(twin)).FailedWith("recovery.name-in-use");
        (await space.HoldfastAsync("recovery", "discard", "lun")).FailedWith("recovery.unconfirmed");
        var status = Assert.Single(await space.Control.ListAsync(default));
        var output = (await space.HoldfastAsync("recovery", "discard", "lun", "--yes")).Succeeded();

        Assert.Equal(new RecoveryDiskStatus(0, image, HasOverlay: false), Assert.Single(status.Disks!));
        Assert.Contains($"The data of disk 0 stays in {image}.", output);
        Assert.True(File.Exists(image));
        Assert.False(Directory.Exists(space["state"]));
    }

    [Fact]
    public async Task A_target_is_not_discarded_while_an_initiator_is_logged_in()
    {
        using var space = await Workspace.CreateAsync();
        var image = ServedTarget.CreateImage(space, "image", 1 << 20);
        var target = await ServedTarget.StartAsync(space, "state", "--image", image, "--name", "lun");
        var id = Assert.Single(await space.Control.ListAsync(default)).Id;
        using var initiator = target.LogIn();

        (await space.HoldfastAsync("recovery", "discard", "lun", "--dry-run")).FailedWith("in use by iqn.test,");
        (await space.HoldfastAsync("recovery", "discard", "lun", "--yes")).FailedWith("recovery.in-use");
        var refusal = await Assert.ThrowsAsync<HoldfastException>(() =>
            space.Control.SendAsync(id, new RecoveryCommand.Discard(DeleteChanges: true, KeepPin: false), default)
        );

        Assert.Equal("recovery.in-use", refusal.Code);
        initiator.Exchange(initiator.Write(0, 1)).Succeeded();
        (await space.HoldfastAsync("recovery", "discard", "lun", "--yes", "--force")).Succeeded();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stopped_target_is_not_discarded_while_a_role_holds_its_reservation(bool isReleased)
    {
        using var space = await Workspace.CreateAsync();
        var image = ServedTarget.CreateImage(space, "image", 1 << 20);
        var target = await ServedTarget.StartAsync(space, "state", "--image", image);
        using var initiator = target.LogIn();
        initiator.Exchange(initiator.ReserveOut(ReservationAction.Register, 0, 1)).Succeeded();
        initiator.Exchange(initiator.ReserveOut(ReservationAction.Reserve, 1)).Succeeded();
        if (isReleased)
            initiator.Exchange(initiator.ReserveOut(ReservationAction.Release, 1)).Succeeded();
        await target.Program.KillAsync();
        string[] discard = ["recovery", "discard", space["state"], "--yes"];

        if (!isReleased)
            (await space.HoldfastAsync(discard)).FailedWith("recovery.in-use");
        (await space.HoldfastAsync(isReleased ? discard : [.. discard, "--force"])).Succeeded();

        Assert.False(Directory.Exists(space["state"]));
    }

    [Fact]
    public async Task Latest_resumes_only_with_a_filter_that_matches_the_snapshot_now_or_at_first()
    {
        await using var world = await DiskWorld.CreateAsync();
        var space = world.Space;
        string[] original = ["latest", "--host", "web", "--tag", "nightly"];
        var first = await ServedTarget.StartAsync(space, "state", original);
        Assert.Contains(world.Snapshot.ShortId, (await first.Program.StopAsync()).Succeeded());
        (await space.HoldfastAsync("tag", "--set", "renamed", "latest")).Succeeded();

        foreach (var option in (string[])["--host", "--tag"])
        {
            var other = ServedTarget.Arguments(space["state"], "latest", option, "mail");
            (await space.HoldfastAsync(other)).FailedWith("recovery.other-snapshot");
        }

        await ServedTarget.StartAsync(space, "state", original);
    }

    [RootFact]
    [Slow]
    public async Task An_outage_of_the_vault_is_a_problem_during_the_retries_and_does_not_hold_up_a_stop()
    {
        await using var world = await DiskWorld.CreateAsync();
        var space = world.Space;
        var server = space.StartHoldfast("vault-server", "--data", space.Root, "--listen", "127.0.0.1:0");
        await server.WaitForOutputAsync("/\n");
        space.Variables["HOLDFAST_VAULT"] = server.Output.Trim().Split(' ')[^1] + "vault/";
        var mount = space.StartHoldfast("mount", Directory.CreateDirectory(space["mnt"]).FullName);
        var target = await ServedTarget.StartAsync(space, "state", "latest");
        await mount.WaitForOutputAsync("Mounted");

        await server.KillAsync();
        // The first block is cached since the start.
        space.Start("qemu-io", "-f", "raw", "-c", "read 0 1M", target.Url());

        await target.Program.WaitForOutputAsync("recovery.vault-unavailable");
        Assert.All(await Task.WhenAll(target.Program.StopAsync(), mount.StopAsync()), result => result.Succeeded());
        Assert.Contains("holdfast vault unlock", mount.Errors);
    }
}
