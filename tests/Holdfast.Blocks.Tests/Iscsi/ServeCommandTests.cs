using Holdfast.Blocks.Scsi;
using Holdfast.Blocks.Tests.Support;
using static Holdfast.Blocks.Tests.Iscsi.ServedTarget;

namespace Holdfast.Blocks.Tests.Iscsi;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class ServeCommandTests
{
    [Fact]
    public async Task Qemu_uses_a_snapshot_and_an_image_with_mutual_chap_and_finds_its_writes_after_a_restart()
    {
        const string Login = "user%initiator-secret@";
        using var workspace = await Workspace.CreateAsync();
        var source = CreateImage(workspace, "source", 16 << 20, randomBytes: 6 << 20);
        var image = CreateImage(workspace, "image", 16 << 20, randomBytes: 6 << 20);
        await workspace.BackUpAsync("--image", source);
        File.WriteAllText(workspace["secret"], "initiator-secret\n");
        File.WriteAllText(workspace["mutual"], "target-secret");
        workspace.Variables["LIBISCSI_CHAP_TARGET_USERNAME"] = "target";
        workspace.Variables["LIBISCSI_CHAP_TARGET_PASSWORD"] = "target-secret";
        string[] chap = ["--chap-user", "user", "--chap-secret-file", workspace["secret"]];
        string[] mutual = ["--mutual-chap-user", "target", "--mutual-chap-secret-file", workspace["mutual"]];
        string[] options = ["latest", "--image", image, .. chap, .. mutual];
        var target = await StartAsync(workspace, "state", options);

        string[] changes = ["-f", "raw", "-c", "write -P 7 1M 9M", "-c", "write -z -u 2M 1M", "-c", "write 512 512"];
        foreach (var disk in new[] { source, target.Url(0, Login), target.Url(1, Login) })
            (await workspace.RunAsync("qemu-io", [.. changes, disk])).Succeeded();
        (await target.Program.StopAsync()).Succeeded();
        target = await StartAsync(workspace, "state", options);

        foreach (var disk in new[] { image, target.Url(0, Login), target.Url(1, Login) })
            (await workspace.RunAsync("qemu-img", "compare", "-f", "raw", "-F", "raw", source, disk)).Succeeded();
        var listing = await workspace.RunAsync("iscsi-ls", $"iscsi://{Login}{target.Portal}");
        Assert.Contains($"Target:{TestTarget.Name} Portal:{target.Portal},1", listing.Succeeded());
        (await workspace.RunAsync("iscsi-inq", target.Url(0, "user%another-secret@"))).FailedWith("Authentication");
    }

    [Fact]
    [Slow]
    public async Task Fio_verifies_random_writes_through_the_initiator_of_qemu()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.BackUpAsync("--image", CreateImage(workspace, "source", 32 << 20, randomBytes: 4 << 20));
        var target = await StartAsync(workspace, "state", "latest");
        workspace.Start("qemu-nbd", "--format=raw", "--persistent", "--socket", workspace["nbd"], target.Url());
        await Wait.UntilAsync(() => File.Exists(workspace["nbd"]), "qemu-nbd");

        var job = "--name=verify --ioengine=nbd --rw=randwrite --bsrange=512-128k --iodepth=32 --size=32m";
        var verify = "--verify=crc32c --verify_state_save=0";
        var uri = $"--uri=nbd+unix:///?socket={workspace["nbd"]}";
        var result = await workspace.RunAsync("fio", [.. $"{job} {verify}".Split(' '), uri]);

        Assert.Contains("READ:", result.Succeeded());
    }

    [Fact]
    public async Task An_image_has_one_server_and_keeps_its_lun()
    {
        using var workspace = await Workspace.CreateAsync();
        var (first, second) = (CreateImage(workspace, "a", 4096), CreateImage(workspace, "b", 4096));
        var target = await StartAsync(workspace, "state", "--image", first);

        (await workspace.HoldfastAsync(Arguments(workspace["other"], "--image", first))).FailedWith("image.in-use");
        (await target.Program.StopAsync()).Succeeded();
        var swapped = await workspace.HoldfastAsync(Arguments(workspace["state"], "--image", second, "--image", first));

        swapped.FailedWith("iscsi.other-images");
        Assert.False(Directory.Exists(workspace["other"]));
        await StartAsync(workspace, "state", "--image", first, "--image", second);
    }

    [Theory]
    [InlineData("usage.luns-invalid")]
    [InlineData("usage.auth-required", "--listen", "192.0.2.1", "--image", "missing")]
    [InlineData("usage.listen-invalid", "--listen", "3260")]
    [InlineData("usage.iqn-invalid", "--allow-initiator", "host")]
    [InlineData("usage.chap-invalid", "--chap-user", "user", "--chap-secret-file", "/dev/null")]
    [InlineData("image.unusable", "--image", "/dev/null")]
    public async Task Bad_options_change_nothing(string code, params string[] options)
    {
        using var workspace = await Workspace.CreateAsync();

        (await workspace.HoldfastAsync(Arguments(workspace["state"], options))).FailedWith(code);

        Assert.False(Directory.Exists(workspace["state"]));
    }

    [RootFact]
    public async Task A_full_disk_gives_sense_data_and_a_problem()
    {
        using var workspace = await Workspace.CreateAsync();
        Directory.CreateDirectory(workspace["small"]);
        (await workspace.RunAsync("mount", "-t", "tmpfs", "-o", "size=4k", "tmpfs", workspace["small"])).Succeeded();
        var image = CreateImage(workspace, "small/image", 1 << 20, randomBytes: 4096);
        var target = await StartAsync(workspace, "state", "--image", image);
        using var initiator = target.LogIn();

        Assert.Equal(Sense.SpaceAllocationFailed, initiator.Exchange(initiator.Write(100, 1)).Sense);

        Assert.Equal(Sense.SpaceAllocationFailed, initiator.Exchange(initiator.Write(0, 1)).Sense);
        Assert.Contains("image.disk-full", (await workspace.HoldfastAsync("recovery", "list", "--json")).Succeeded());
    }

    [Fact]
    public async Task A_damaged_pack_gives_a_medium_error_and_a_problem()
    {
        using var workspace = await Workspace.CreateAsync();
        await workspace.BackUpAsync("--image", CreateImage(workspace, "source", 4 << 20, randomBytes: 4 << 20));
        var packs = new DirectoryInfo(workspace["vault/data"]).GetFiles("*", SearchOption.AllDirectories);
        var pack = packs.MaxBy(file => file.Length)!;
        pack.IsReadOnly = false;
        var content = File.ReadAllBytes(pack.FullName);
        content[content.Length / 2] ^= 1;
        File.WriteAllBytes(pack.FullName, content);
        var target = await StartAsync(workspace, "state", "latest");
        using var initiator = target.LogIn();

        var read = initiator.Command(TestInitiator.Cdb10(0x28, 0, 8192), expected: 4 << 20);

        Assert.Equal(Sense.UnrecoveredReadError, initiator.Exchange(read).Sense);
        await target.Program.WaitForOutputAsync("recovery.data-damaged");
    }
}
