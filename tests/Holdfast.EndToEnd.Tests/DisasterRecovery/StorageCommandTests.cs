using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Volumes;
using Xunit;

namespace Holdfast.EndToEnd.Tests.DisasterRecovery;

/// <summary>A cluster of one node with a shared disk, and a host s that becomes its appliance.</summary>
public sealed class NodeWithDiskAndSpare() : ClusterFixture(["a"], spares: ["s"], profile: "wan")
{
    protected override Task PrepareAsync() => Lab.AddSharedDiskAsync("orders", 64 << 20);
}

/// <summary>
/// The kernel's iSCSI initiator does not work in a lab, so the role stays stopped and qemu writes to the LUN. The
/// kernel tests run roles.
/// </summary>
[Tier(Tier.Lab), Area(Area.Disaster)]
public sealed class StorageCommandTests(NodeWithDiskAndSpare lab) : IClassFixture<NodeWithDiskAndSpare>
{
    private const string Directory = "/opt/beats/appliance";
    private const string Vault = $"{Directory}/vaults/lab";
    private const string Password = $"{Directory}/secrets/lab.password";
    private const string NewDisk = "/opt/beats/new.img";

    private const string Prepare = $$"""
        cd /opt/beats
        mkfs.ext4 -q -F {{LabVolume.Device}} 63M
        echo 'roles: { db: { resources: { disk: { type: disk, device: {{LabVolume.Device}}, target: /srv/db } } } }' >db.yaml
        holdfast apply --wait -f db.yaml
        head -c 1M /dev/urandom | tee saved >/srv/db/saved
        holdfast recover protect --vault {{Vault}} --password-file {{Password}}
        holdfast role stop db --wait
        holdfast apply -f - <<END
        { kind: Job, name: db-image, run: image, path: {{LabVolume.Device}}, schedule: on-demand, user: root,
          vault: {{Vault}}, password-file: {{Password}} }
        END
        holdfast job run db-image --wait
        sha256sum {{LabVolume.Device}} >lost-sum
        head -c 64M /dev/urandom >new.img
        mkfs.ext4 -q -F -E nodiscard new.img
        """;

    // The last block, which the file system does not use.
    private const string WriteToLun = $"""
        cd {Directory}/volumes/db-disk-*
        export LIBISCSI_CHAP_USERNAME=holdfast LIBISCSI_CHAP_PASSWORD=$(cat chap.secret)
        qemu-io -f raw -c 'write -P 0x5a 65532k 4k' "$(grep -o 'iscsi://[^"]*' volume.json | head -1)"
        holdfast job run "$(basename $PWD)-backup" --wait
        holdfast restore latest --host db-image --target /srv/saved.img --vault lab
        qemu-io -f raw -c 'read -P 0x5a 65532k 4k' /srv/saved.img
        """;

    [ClusterFact]
    public async Task A_volume_moves_to_the_appliance_and_on_to_a_new_disk_with_what_was_written_there()
    {
        var (node, appliance) = (lab["a"], lab.Spare);
        string[] failback = ["recover", "failback", "--vault=lab", $"--to={NewDisk}", $"--device={NewDisk}", "--yes"];
        await appliance.ShellAsync(
            $"holdfast appliance init lab --address {appliance.Address} --directory {Directory}"
        );
        await node.ShellAsync(Prepare);

        await lab.Cluster.CommandAsync(appliance, "recover", "storage", "--vault=lab", "--yes");
        await DiscardAndRecoverAgainAsync();
        await appliance.ShellAsync(WriteToLun);
        var stale = await lab.Cluster.TryCommandAsync(node, "apply", "-f", "/opt/beats/db.yaml");
        Assert.Contains("outdated data", stale.Output, StringComparison.Ordinal);
        Assert.Matches("db-image .* paused", await node.ShellAsync("holdfast job list"));
        await AssertAbandonedDiskIsNotSavedAsync();
        Assert.Contains("add --overwrite", await lab.Cluster.RefusedAsync(appliance, 4, "recover.blocked", failback));

        var output = await lab.Cluster.CommandAsync(appliance, [.. failback, "--overwrite"]);

        // The stopped role has not shown that the new disk works.
        var kept = (await appliance.ShellAsync($"ls {Directory}/volumes")).Trim() + ".lun";
        Assert.Contains($"run 'holdfast recovery discard {kept}'", output, StringComparison.Ordinal);
        await lab.Cluster.CommandAsync(appliance, "recovery", "discard", kept, "--yes");
        Assert.DoesNotContain(kept, await appliance.ShellAsync("holdfast recovery list"), StringComparison.Ordinal);
        await appliance.PowerOffAsync();
        Assert.Contains(NewDisk, (await lab.Cluster.SeeAsync(node, "roles/db")).Text("declaration"));
        Assert.Matches("db-image .* paused", await node.ShellAsync("holdfast job list"));
        await node.ShellAsync(
            $"""
            qemu-io -f raw -c 'read -P 0x5a 65532k 4k' {NewDisk}
            debugfs -R 'cat saved' {NewDisk} | cmp - /opt/beats/saved
            sha256sum --check /opt/beats/lost-sum
            """
        );
    }

    private async Task DiscardAndRecoverAgainAsync()
    {
        string[] recover = ["recover", "storage", "--vault=lab", "--volumes=db/disk", "--yes"];
        Assert.Contains("already served", await lab.Cluster.RefusedAsync(lab.Spare, 4, "recover.blocked", recover));
        var first = (await lab.Spare.ShellAsync($"ls {Directory}/volumes")).Trim();
        await lab.Cluster.CommandAsync(lab.Spare, "recovery", "discard", $"{first}.lun", "--yes");

        await lab.Cluster.CommandAsync(lab.Spare, recover);

        Assert.DoesNotContain(first, await lab.Spare.ShellAsync($"ls {Directory}/volumes; holdfast job list"));
    }

    private async Task AssertAbandonedDiskIsNotSavedAsync()
    {
        var node = lab["a"];
        var onAppliance = (await lab.Cluster.SeeAsync(node, "roles/db")).Text("declaration");
        var job = (await lab.Spare.ShellAsync($"ls {Directory}/volumes")).Trim() + "-backup";
        var before = await lab.Spare.ShellAsync($"ls {Vault}/snapshots");
        await node.ShellAsync($"sed 's,{LabVolume.Device},{NewDisk},' /opt/beats/db.yaml | holdfast apply -f -");

        var run = await lab.Cluster.TryCommandAsync(lab.Spare, "job", "run", job, "--wait");

        Assert.Contains("no role uses it", run.Output, StringComparison.Ordinal);
        Assert.Equal(before, await lab.Spare.ShellAsync($"ls {Vault}/snapshots"));
        await lab.Cluster.ApplyAsync(node, onAppliance);
    }
}
