namespace Holdfast.Volumes.Tests;

/// <summary>The attributes of a new file share the commit of its data.</summary>
[Tier(Tier.Integration), Area(Area.Volumes)]
[Slow]
public sealed class NewFileTests
{
    [RootTheory]
    [InlineData("close", "ext4")]
    [InlineData("close", "xfs")]
    [InlineData("fdatasync", "ext4")]
    [InlineData("fdatasync", "xfs")]
    [InlineData("stat on another node", "ext4")]
    public async Task What_was_acknowledged_or_seen_survives_a_power_cut_that_also_ends_the_creator(
        string call,
        string fileSystem
    )
    {
        await using var lab = await VolumeLab.StartAsync(fileSystem: fileSystem);
        using var file = lab.A.Open("f");
        file.Write("data");
        if (call == "fdatasync")
            file.Sync(); // Otherwise the new size needs a commit anyway.
        SetAttributes(lab, file);

        if (call == "close")
            file.Dispose();
        else if (call == "fdatasync")
            file.Handle.Sync(dataOnly: true);
        else
            Assert.True(File.Exists(lab.B["f"]));
        lab.Disk.CutPower();
        await lab.A.KillAsync();
        await lab.StopServerAsync(Fault.Crash);
        await lab.Disk.RemountAsync();

        Assert.Equal("600 7 1000 data", await DescribeAsync(lab, "disk/f"));
    }

    [RootFact]
    public async Task Attributes_need_no_commit_of_their_own_and_are_replayed_after_a_power_cut()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var file = lab.A.Open("f");
        file.Write("data");
        SetAttributes(lab, file);

        await lab.StopServerAsync(Fault.PowerCut);
        Assert.Equal("0", await lab.RunAsync("stat -c %u disk/f"));
        lab.StartServer();

        Assert.Equal("600 7 1000 data", await DescribeAsync(lab, "b/f"));
    }

    [RootTheory]
    [InlineData("chmod 640 b/f")]
    [InlineData("setfacl -m u:12:r a/f")]
    public async Task A_replay_undoes_no_later_change(string change)
    {
        await using var lab = await VolumeLab.StartAsync();
        using var file = lab.A.Open("f");
        file.Write("data");
        SetAttributes(lab, file);

        await lab.RunAsync(change);
        await lab.InjectAsync(Fault.PowerCut);

        Assert.Equal("640 7 1000 data", await DescribeAsync(lab, "b/f"));
    }

    [RootFact]
    public async Task Close_fails_if_no_server_commits_the_attributes()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1, ownerTimeout: TimeSpan.FromSeconds(2));
        using var file = lab.A.Open("f");
        file.Write("data");
        SetAttributes(lab, file);

        await lab.StopServerAsync(Fault.Crash);

        Assert.Equal(Errno.InputOutput, PosixFile.ErrorOf(file.Flush));
    }

    internal static void SetAttributes(VolumeLab lab, PosixFile file)
    {
        File.SetLastWriteTimeUtc(lab.A["f"], DateTime.UnixEpoch.AddSeconds(1000));
        file.Handle.SetOwner(7, null);
        file.Handle.SetMode(0x180);
    }

    internal static Task<string> DescribeAsync(VolumeLab lab, string path) =>
        lab.RunAsync($"echo $(stat -c '%a %u %Y' {path}) $(cat {path})");
}
