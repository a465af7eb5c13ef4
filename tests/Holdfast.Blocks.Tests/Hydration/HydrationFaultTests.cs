using Holdfast.Blocks.Tests.Support;
using Holdfast.Linux.Native;
using Holdfast.Vault.Blobs;

namespace Holdfast.Blocks.Tests.Hydration;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class HydrationFaultTests
{
    [RootFact]
    public async Task A_damaged_pack_gives_EIO_and_blocks_completion_until_it_is_repaired_or_the_file_deleted()
    {
        using var lab = await InstantLab.BackedUpAsync(100_000, 100_000, 100_000);
        await FlipAsync(lab, "f0");
        await FlipAsync(lab, "f1");
        var server = await lab.StartAsync(InstantLab.Unlimited);

        await lab.ProblemAsync("restore.file-unavailable");
        await Wait.ForDataAsync(
            async () => (await lab.StatusAsync()).Progress!.DoneBytes == 100_000,
            "the intact file"
        );
        var read = Assert.Throws<IOException>(() => File.ReadAllBytes($"{lab.Target}/f0"));
        var write = Assert.Throws<IOException>(() =>
            new FileOperation(default, "f0", "", 9, [1]).Apply(lab.Target, false)
        );

        Assert.Equal((Errno.InputOutput, Errno.InputOutput), (read.HResult, write.HResult));
        Assert.False((await lab.StatusAsync()).Progress!.IsComplete);
        await FlipAsync(lab, "f0");
        await lab.ShellAsync("""cmp "$1/f0" "$2/f0"; rm "$1/f1" "$2/f1" """);
        await lab.FinishAsync(server);
        await lab.AssertSameContentAsync();
    }

    [RootFact]
    public async Task A_full_disk_gives_ENOSPC_and_hydration_continues_when_there_is_room()
    {
        using var lab = await InstantLab.BackedUpAsync(12 << 20);
        await lab.ShellAsync("""cd "$1/.."; mkdir disk; mount -t tmpfs -o size=4M tmpfs disk""");
        lab.Target = lab.Workspace["disk/target"];
        var server = await lab.StartAsync(InstantLab.Unlimited);

        await server.WaitForOutputAsync("needs up to 12.0 MiB");
        await lab.ProblemAsync("restore.disk-full");
        Assert.Equal(Errno.NoSpace, Assert.Throws<IOException>(() => File.ReadAllBytes($"{lab.Target}/f0")).HResult);

        await lab.ShellAsync("""mount -o remount,size=40M "$1/../disk" """);
        await lab.FinishAsync(server);
        await lab.AssertSameContentAsync();
    }

    [RootFact]
    public async Task Forget_and_prune_during_hydration_keep_the_snapshot_readable()
    {
        using var lab = await InstantLab.BackedUpAsync([.. Enumerable.Repeat(100_000, 8)]);
        await lab.ShellAsync("""rm "$1"/f[1-6]""");
        await lab.Workspace.BackUpAsync(lab.Source);
        var server = await lab.StartAsync(InstantLab.Paused);
        await lab.ShellAsync("""mv "$1" "$1.kept"; mkdir "$1"; echo new > "$1/new" """);
        await lab.Workspace.BackUpAsync(lab.Source);
        var (pack, _) = await LocateAsync(lab, $"{lab.Source}.kept/f0");

        string[] forget = ["vault", "forget", "--keep-last", "1", "--prune", "--max-unused", "0"];
        (await lab.Workspace.HoldfastAsync(forget)).Succeeded();

        Assert.False(File.Exists(pack));
        await lab.ShellAsync("""diff -r "$1.kept" "$2" """);
        await lab.FinishAsync(server);
    }

    [RootFact]
    public async Task A_damaged_or_newer_state_is_refused_and_changes_are_kept()
    {
        using var lab = await InstantLab.BackedUpAsync(1 << 20, 1 << 20);
        var server = await lab.StartAsync(InstantLab.Paused);
        await lab.ShellAsync("""for d in "$1" "$2"; do echo changed | dd of="$d/f0" conv=notrunc; done""");
        (await server.StopAsync()).Succeeded();
        var (map, manifest) = ($"{lab.Hidden}/recovery-data/map", $"{lab.Hidden}/recovery-data/manifest");

        foreach (
            var (path, offset, code) in new[] { (map, 512, "damaged"), (map, 9, "too-new"), (manifest, 40, "damaged") }
        )
        {
            Flip(path, offset);
            (await lab.Workspace.HoldfastAsync([.. lab.Command, "--foreground"])).FailedWith($".state-{code}");
            Flip(path, offset);
        }

        File.Move(manifest, manifest + ".away");
        (await lab.Workspace.HoldfastAsync([.. lab.Command, "--foreground"])).FailedWith("restore.state-damaged");
        File.Move(manifest + ".away", manifest);
        await lab.FinishAsync(await lab.StartAsync(InstantLab.Unlimited));
        await lab.AssertSameContentAsync();
    }

    [RootFact]
    [Slow]
    public async Task In_a_vault_outage_a_write_waits_through_a_handled_signal_but_can_be_killed()
    {
        using var lab = await InstantLab.BackedUpAsync(100_000);
        var (workspace, address) = (lab.Workspace, FreeAddress());
        var vault = workspace.StartHoldfast("vault-server", "--data", workspace.Root, "--listen", address);
        var server = await lab.StartAsync(InstantLab.Paused, "--vault", $"rest:http://{address}/vault");
        await vault.KillAsync();
        const string Script = "trap : TERM; exec 3<>$0/f0; echo opened; echo x >&3";
        var writer = workspace.Start("sh", "-c", Script, lab.Target);
        await writer.WaitForOutputAsync("opened");

        await lab.ShellAsync($"sleep 0.2; kill -TERM {writer.Id}; sleep 0.3");
        Assert.False(writer.HasExited);
        await writer.KillAsync();

        (await server.StopAsync()).Succeeded();
    }

    private static string FreeAddress() => $"127.0.0.1:{TestPorts.Reserve()}";

    private static void Flip(string path, long offset)
    {
        var bytes = File.ReadAllBytes(path);
        bytes[offset] ^= 1;
        File.WriteAllBytes(path, bytes);
    }

    /// <summary>Damages the only blob of a small file, or repairs it again.</summary>
    private static async Task FlipAsync(InstantLab lab, string name)
    {
        var (pack, offset) = await LocateAsync(lab, $"{lab.Source}/{name}");
        Flip(pack, offset + 100);
    }

    private static async Task<(string Pack, long Offset)> LocateAsync(InstantLab lab, string smallFile)
    {
        await using var vault = await lab.Workspace.OpenVaultAsync();
        var id = BlobId.Of(await File.ReadAllBytesAsync(smallFile));
        Assert.True(vault.Index.TryFind(BlobKind.Data, id, out var blob));
        return ($"{lab.Workspace.Vault}/data/{blob.Pack.ToString()[..2]}/{blob.Pack}", blob.Offset);
    }
}
