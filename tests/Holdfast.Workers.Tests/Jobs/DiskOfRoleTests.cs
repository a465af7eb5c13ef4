using System.Text.Json;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Tests.Machines;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Tests.Jobs;

/// <summary>Backup jobs of what is on a role's disk: an empty folder is never taken for it.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class DiskOfRoleTests(WorkerFolder folder) : IClassFixture<WorkerFolder>
{
    [Fact]
    public async Task Where_the_disk_is_not_mounted_nothing_is_saved_and_it_is_tried_again()
    {
        var empty = Directory.CreateDirectory(folder.In("films")).FullName;

        var result = await Worker("unmounted", empty, device: null).ResultAsync();

        Assert.Equal((false, ErrorClass.Transient, null), (result.Completed, result.Error, result.Snapshot));
        Assert.Contains("[worker.disk-missing]", result.Reason, StringComparison.Ordinal);
    }

    [RootFact]
    public async Task A_disk_that_is_mounted_is_saved_and_another_one_in_its_place_is_not()
    {
        using var volume = LoopVolume.Ext4();
        await File.WriteAllTextAsync(Path.Combine(volume.Mount, "film"), "content");

        var saved = await Worker("mounted", volume.Mount, MountTable.At(volume.Mount)!.DeviceNumber).ResultAsync();
        var other = await Worker("other", volume.Mount, "259:4711").ResultAsync();

        Assert.True(saved.Completed, saved.Reason);
        Assert.Contains("[worker.disk-missing]", other.Reason, StringComparison.Ordinal);
    }

    [RootFact]
    public async Task A_disk_that_went_while_its_worker_was_at_it_leaves_no_empty_snapshot()
    {
        using var volume = LoopVolume.Ext4();
        await File.WriteAllTextAsync(Path.Combine(volume.Mount, "film"), "content");
        using var password = VaultPassword.FromFile(folder.PasswordFile);
        await using var backend = VaultBackends.Open(VaultUrl.Parse(folder.Vault));
        await using var vault = await VaultRepository.OpenAsync(backend, password, new VaultOptions(), default);
        var exclusive = await VaultLock.ExcludeAsync(vault, TimeProvider.System, default);
        var worker = Worker("going", volume.Mount, MountTable.At(volume.Mount)!.DeviceNumber);
        await worker.WaitingAsync();

        Assert.Throws<InvalidOperationException>(() => LoopVolume.Run("umount", volume.Mount)); // It is held.
        LoopVolume.Run("umount", "--lazy", volume.Mount);
        await exclusive.DisposeAsync();
        var result = await worker.ResultAsync();

        Assert.Equal((false, null), (result.Completed, result.Snapshot));
        Assert.Contains("[worker.disk-missing]", result.Reason, StringComparison.Ordinal);
    }

    [RootFact]
    public async Task A_job_of_one_file_system_leaves_out_what_else_is_mounted_below_its_paths()
    {
        using var volume = LoopVolume.Ext4();
        await File.WriteAllTextAsync(Path.Combine(volume.Mount, "film"), "content");
        var above = Path.GetDirectoryName(volume.Mount)!;
        await File.WriteAllTextAsync(Path.Combine(above, "note"), "A backup with all its data excluded would fail.");

        var all = await FilesOfAsync("all", above, "off");
        var one = await FilesOfAsync("one", above, "on");

        Assert.Contains(Path.Combine(volume.Mount, "film"), all, StringComparison.Ordinal);
        Assert.DoesNotContain("film", one, StringComparison.Ordinal);
        Assert.Contains(volume.Mount, one, StringComparison.Ordinal); // Its folder stays.

        async Task<string> FilesOfAsync(string job, string path, string setting)
        {
            var properties = folder.Properties(("paths", PropertyValue.Of([path])), ("exclude", PropertyValue.Of([volume.Image])), ("one-file-system", PropertyValue.Of(setting)));
            var result = await new WorkerInProcess("backup", new JobOfTest(job, properties).Begin("a", 1).Assignment, Grant).ResultAsync();
            Assert.True(result.Completed, result.Reason);
            return (await BuiltProgram.RunAsync(["ls", result.Snapshot!, "--vault", folder.Vault, "--password-file", folder.PasswordFile])).Out;
        }
    }

    [Fact]
    public async Task A_path_that_does_not_exist_is_no_completed_run_and_what_else_there_is_is_saved()
    {
        var (here, gone) = (Directory.CreateDirectory(folder.In("here")).FullName, folder.In("gone"));
        await File.WriteAllTextAsync(Path.Combine(here, "file"), "content");

        var nothing = await Worker("nothing", gone).ResultAsync();
        var some = await Worker("some", [here, gone]).ResultAsync();

        Assert.Equal((false, ErrorClass.Permanent, null), (nothing.Completed, nothing.Error, nothing.Snapshot));
        Assert.Equal((false, ErrorClass.Permanent), (some.Completed, some.Error));
        Assert.Contains($"{gone} does not exist here", some.Reason, StringComparison.Ordinal);
        Assert.Equal([here], await PathsAsync(some.Snapshot!)); // Keep rules group by paths, and must not count it among those that have all.
        Assert.Contains(Path.Combine(here, "file"), (await BuiltProgram.RunAsync(["ls", some.Snapshot!, "--vault", folder.Vault, "--password-file", folder.PasswordFile])).Out, StringComparison.Ordinal);
    }

    private async Task<string[]> PathsAsync(string snapshot)
    {
        using var listed = JsonDocument.Parse((await BuiltProgram.RunAsync(["snapshots", snapshot, "--json", "--vault", folder.Vault, "--password-file", folder.PasswordFile])).Out);
        return [.. listed.RootElement[0].GetProperty("paths").EnumerateArray().Select(path => path.GetString()!)];
    }

    private WorkerInProcess Worker(string job, string path, string? device) => new("backup", Begun(job, [path]) with { Disks = [new NeededDisk("films", path, device)] }, Grant);

    private WorkerInProcess Worker(string job, params string[] paths) => new("backup", Begun(job, paths), Grant);

    private WorkerAssignment Begun(string job, string[] paths) => new JobOfTest(job, folder.Properties(("paths", PropertyValue.Of(paths)))).Begin("a", 1).Assignment;

    private static WorkerAnswer Grant(string snapshot) => new(snapshot, Granted: true);
}
