using System.Net.Sockets;
using System.Text.Json;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Contracts.Recoveries;
using Holdfast.Vault.Locks;

namespace Holdfast.Blocks.Tests.Recoveries;

/// <summary><c>holdfast recovery</c> without a cluster.</summary>
[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class RecoveryCommandTests
{
    [Fact]
    [Slow]
    public async Task Changes_of_a_disk_are_discarded_only_with_confirmation()
    {
        using var workspace = await Workspace.CreateAsync();
        await File.WriteAllBytesAsync(workspace["disk.img"], new byte[1 << 20]);
        var snapshot = await workspace.BackUpAsync("--image", workspace["disk.img"]);
        var state = workspace["state"];
        var target = workspace.StartHoldfast([
            .. "iscsi serve --json --name lun --listen 127.0.0.1:0 --iqn iqn.2026-01.test:lun".Split(' '),
            "--state",
            state,
            snapshot,
        ]);
        await target.WaitForOutputAsync("\"location\"");
        var portal = Assert.Single(await workspace.Control.ListAsync(default)).Location;
        (await workspace.RunAsync("qemu-io", "-f", "raw", "-c", "write -P 7 0 64k", $"{portal}/0")).Succeeded();
        await Wait.UntilAsync(async () => (await workspace.Control.ListAsync(default))[0].ChangedBytes > 0, "changes");

        (await workspace.HoldfastAsync("recovery", "mirror", "lun", "--target", workspace["mirror"])).Succeeded();
        var refused = await workspace.HoldfastAsync("recovery", "discard", "lun", "--json");
        refused.FailedWith("recovery.has-changes");
        refused.FailedWith("64.0 KiB of changes. Any changes to disk 0 are in no backup");
        refused.FailedWith("The mirror of lun is not finished");
        string[] discardOther = ["recovery", "discard", state, "--yes", "--name", "other"];
        (await workspace.HoldfastAsync(discardOther)).FailedWith("recovery.other-owner");
        (await workspace.HoldfastAsync("recovery", "stop", "lun")).Succeeded();
        (await workspace.HoldfastAsync(discardOther)).FailedWith("recovery.other-owner");
        (await workspace.HoldfastAsync("recovery", "discard", state)).FailedWith("--yes");
        workspace.Variables["HOLDFAST_PASSWORD"] = "wrong";
        (await workspace.HoldfastAsync("recovery", "discard", state, "--yes")).FailedWith("recovery.unpin-failed");
        Assert.NotEmpty(Directory.GetFiles(Path.Join(state, "recovery-data"), "*", SearchOption.AllDirectories));
        Assert.Single(await PinsAsync(workspace));

        workspace.Variables["HOLDFAST_PASSWORD"] = Workspace.Password;
        var output = (
            await workspace.HoldfastAsync("recovery", "discard", state, "--yes", "--name", "lun")
        ).Succeeded();

        Assert.Contains($"Deleted the recovery's state and changes in {state}. Its mirror was not finished", output);
        Assert.False(Directory.Exists(state));
        Assert.Empty(await PinsAsync(workspace));
    }

    [RootFact]
    [Slow]
    public async Task An_unfinished_restore_is_discarded_while_it_runs_without_the_vault_password()
    {
        using var workspace = await Workspace.CreateAsync();
        var source = Directory.CreateDirectory(workspace["source"]).FullName;
        await File.WriteAllTextAsync(Path.Join(source, "file"), "content");
        var snapshot = await workspace.BackUpAsync(source);
        var target = workspace["target"];
        var restore = workspace.StartHoldfast([
            .. "restore --json --instant --foreground --hydration-rate 0 --name files".Split(' '),
            "--target",
            target,
            $"{snapshot}:{source}",
        ]);
        await restore.WaitForOutputAsync("\"location\"");
        workspace.Variables["HOLDFAST_PASSWORD"] = "";

        var waited = await workspace.HoldfastAsync("recovery", "show", "files", "--wait", "--timeout", "1ms");
        var unconfirmed = await workspace.HoldfastAsync("recovery", "discard", "files");
        var foreign = await workspace.HoldfastAsync("recovery", "discard", target, "--yes", "--name", "other");
        var discarded = await workspace.HoldfastAsync("recovery", "discard", target, "--yes", "--name", "files");

        waited.FailedWith("wait.timed-out");
        foreign.FailedWith("recovery.other-owner");
        unconfirmed.FailedWith("recovery.has-changes");
        Assert.Contains("Deleted the partly restored files", discarded.Succeeded());
        (await restore.WaitForExitAsync()).Succeeded();
        Assert.Empty(Directory.GetFileSystemEntries(target));
        Assert.Empty(await PinsAsync(workspace));
    }

    [Fact]
    public async Task A_recovery_that_hangs_is_reported_and_does_not_block_the_list()
    {
        using var workspace = await Workspace.CreateAsync();
        Directory.CreateDirectory(workspace.Control.SocketDirectory);
        using var silent = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        silent.Bind(new UnixDomainSocketEndPoint(workspace.Control.SocketOf("abcd")));
        silent.Listen();

        var json = (await workspace.HoldfastAsync("recovery", "list", "--json")).Succeeded();

        var list = JsonSerializer.Deserialize(json, RecoveryJson.Default.RecoveryList)!;
        Assert.Equal("The recovery abcd does not respond.", Assert.Single(list.Warnings).Message);
    }

    private static async Task<IReadOnlyList<SnapshotPin>> PinsAsync(Workspace workspace)
    {
        await using var vault = await workspace.OpenVaultAsync();
        return await SnapshotPins.ListAsync(vault, default);
    }
}
