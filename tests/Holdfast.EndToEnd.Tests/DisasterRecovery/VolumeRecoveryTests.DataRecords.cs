using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.DisasterRecovery;

/// <content>Disks and vaults that differ from the ones on record.</content>
public sealed partial class VolumeRecoveryTests
{
    [ClusterFact]
    [Slow]
    public async Task A_new_file_system_is_mounted_only_after_it_is_accepted()
    {
        var a = lab["a"];
        var disk = $"disk: {{ type: disk, device: {Device}, fence: lease, target: {Data} }}";
        await Cluster.ApplyAsync(a, $"roles: {{ {Role}: {{ possible-owners: [a], resources: {{ {disk} }} }} }}");
        await a.ShellAsync($"holdfast role start {Role} --wait; holdfast role stop {Role} --wait");

        await a.ShellAsync($"mkfs.ext4 -q -F {Device}");
        Assert.Contains("accept-data", await a.ShellAsync($"! holdfast role start {Role} --wait 2>&1"));

        await a.ShellAsync($"holdfast resource accept-data {Role} disk --yes && holdfast role start {Role} --wait");

        var uuid = Guid.NewGuid();
        await a.ShellAsync($"holdfast role stop {Role} --wait; mkfs.ext4 -q -F -U {uuid} {Device}");
        await a.ShellAsync($"holdfast resource accept-data {Role} disk --uuid {uuid} --yes");
        await a.ShellAsync($"holdfast role start {Role} --wait");
    }

    [ClusterFact]
    [Slow]
    public async Task A_running_role_is_not_stopped_for_a_device_with_another_file_system()
    {
        var (a, uuid) = (lab["a"], Guid.NewGuid());
        await Cluster.ApplyAsync(a, RoleOn(Device));
        await a.ShellAsync($"holdfast role start {Role} --wait; mkfs.ext4 -q -F -U {uuid} /dev/shared/wal");
        var apply = $"echo '{RoleOn("/dev/shared/wal")}' | holdfast apply -f - 2>&1";

        Assert.Contains($"--uuid {uuid}", await a.ShellAsync($"! {apply}"));
        await a.ShellAsync($"mountpoint {Data}");

        await a.ShellAsync($"holdfast role stop {Role} --wait; {apply}; ! holdfast role start {Role} --wait");
        await a.ShellAsync($"holdfast resource accept-data {Role} disk --yes && holdfast role start {Role} --wait");

        static string RoleOn(string device) =>
            $"roles: {{ {Role}: {{ possible-owners: [a], resources: {{ "
            + $"disk: {{ type: disk, device: {device}, fence: lease, target: {Data} }} }} }} }}";
    }

    [ClusterFact]
    [Slow]
    public async Task Undoing_a_recovery_onto_a_wrong_disk_does_not_put_that_disk_into_service()
    {
        var a = lab["a"];
        await CreateDiskRoleAsync();
        await a.ShellAsync($"holdfast role stop {Role} --wait; mkfs.ext4 -q -F {Device}");
        string[] recover = [.. Recover, "--filesystem", "ext4", "--yes"];
        Assert.Contains("--overwrite", await Cluster.RefusedAsync(a, 4, "recover.blocked", recover));

        var undo = UndoOf(await Cluster.CommandAsync(a, [.. recover, "--overwrite"]));
        await a.ShellAsync($"{undo} --yes; holdfast role start {Role}");

        await lab.UntilAsync(
            async () => (await Cluster.RoleAsync(a, Role)).TryGetProperty("dataProblems", out _),
            "the disk is refused"
        );
    }

    [ClusterFact]
    [Slow]
    public async Task A_job_uses_a_vault_that_was_initialized_again_only_after_it_is_accepted()
    {
        var a = lab["a"];
        await CreateDiskRoleAsync();
        await a.ShellAsync($"rm -r {_directory}; holdfast vault init {Vault}");

        Assert.Contains("accept-data nightly job", await a.ShellAsync("! holdfast job run nightly --wait 2>&1"));
        Assert.Equal("", await a.ShellAsync($"ls {_directory}/snapshots"));

        await a.ShellAsync("holdfast resource accept-data nightly job --yes && holdfast job run nightly --wait");
    }
}
