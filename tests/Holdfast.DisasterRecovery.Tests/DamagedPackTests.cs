using System.Net;
using System.Net.Sockets;
using Holdfast.DisasterRecovery.Sites;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

/// <summary>The index still lists a pack that is missing or truncated.</summary>
[Tier(Tier.Integration), Area(Area.Disaster)]
public sealed class DamagedPackTests
{
    [Theory]
    [InlineData("intact")]
    [InlineData("missing")]
    [InlineData("truncated")]
    public async Task Plans_for_volumes_disks_and_virtual_machines_notice_it(string state)
    {
        using var scratch = await ScratchVault.MakeAsync();
        using var node = new Socket(SocketType.Stream, ProtocolType.Tcp);
        node.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var pack = BackUpMachine(scratch, ((IPEndPoint)node.LocalEndPoint!).Port);
        var content = await File.ReadAllBytesAsync(pack);
        if (state != "intact")
            File.Delete(pack);
        if (state == "truncated")
            await File.WriteAllBytesAsync(pack, content[..(content.Length / 2)]);

        using var password = new VaultPassword("secret");
        await using var vault = await VaultRepository.OpenAsync(new DirectoryBackend(scratch.Vault), password, default);
        await vault.LoadIndexAsync(default);
        using var context = new DisasterRecoveryContext
        {
            Vault = vault,
            VaultLocation = scratch.Vault,
            Time = TimeProvider.System,
            Say = _ => { },
            Warn = Assert.Fail,
        };
        var snapshot = (await context.SnapshotsAsync(default)).Single(one => one.Facts.IsMachine);
        var blobs = await context.BlobsAsync(default);

        var volume = await SnapshotContent.ReadAsync(blobs, snapshot, "/data", default);
        var otherVolume = await SnapshotContent.ReadAsync(blobs, snapshot, "/.holdfast-machine", default);
        var guest = await GuestSurvey.ReadBackupAsync(context, snapshot, Presence.Silent, default);
        var disk = await scratch.RunAsync([
            "recover",
            "node",
            "b",
            "--file",
            scratch["b.raw"],
            "--dry-run",
            "--journal-dir",
            scratch["journal"],
        ]);

        var isDamaged = state != "intact";
        Assert.Equal(isDamaged, volume!.MissingBlobs > 0);
        Assert.Equal(0, otherVolume!.MissingBlobs);
        Assert.Equal(isDamaged, guest.Problem?.Contains("vault lacks", StringComparison.Ordinal) == true);
        Assert.Contains("Recover node b", disk.Out);
        Assert.Equal(isDamaged, disk.Error.Contains("vault lacks", StringComparison.Ordinal));
    }

    /// <returns>The pack that holds only the files of <c>/data</c>.</returns>
    private static string BackUpMachine(ScratchVault scratch, int port)
    {
        var bytes = new byte[100_000];
        new Random(26).NextBytes(bytes);
        scratch.Write("data/file", Convert.ToBase64String(bytes));
        scratch.Restic("backup", "data");
        var packs = new DirectoryInfo(Path.Join(scratch.Vault, "data")).GetFiles("*", SearchOption.AllDirectories);

        scratch.Write(
            ".holdfast-machine/machine.json",
            $$"""
            { "version": 1, "hostname": "b", "architecture": "X64", "uefi": false, "kernelRelease": "6.1",
              "node": { "name": "b", "cluster": "office", "clusterId": "c1", "address": "127.0.0.1", "apiPort": {{port}} },
              "kernelCommandLine": "", "devices": [], "volumes": [], "excluded": [], "sharedDisks": [], "interfaces": [] }
            """
        );
        var facts = new SnapshotFacts { IsMachine = true, Node = "b" }.Format();
        scratch.Restic(["backup", "data", ".holdfast-machine", .. facts.Select(fact => $"--exclude={fact}")]);
        return packs.MaxBy(pack => pack.Length)!.FullName;
    }
}
