using Holdfast.Kernel.Tests.Disks;
using Holdfast.Kernel.Tests.Machine;
using Holdfast.Volumes.Tests;

namespace Holdfast.Kernel.Tests.Volumes;

/// <summary>Recalls rely on how the kernel takes notifications, so they are also tested on the oldest one.</summary>
[Collection(MachineCollection.Name)]
[Tier(Tier.Machine), Area(Area.VolumeCampaigns)]
public sealed class SharedVolumeCacheTests(VirtualMachine machine)
{
    [MachineFact]
    public Task Changes_are_visible_on_Debians_kernel() =>
        machine.RunAsync(async () =>
        {
            await SharedDisk.ShellAsync("modprobe -a loop ext4 fuse");
            var tests = new CachingTests();
            await tests.Every_change_is_visible_at_once_on_nodes_that_have_cached_the_old_state();
            await tests.A_completed_write_is_visible_to_sendfile_and_mappings_on_every_node(access: 0);
            await tests.A_file_that_another_node_keeps_extending_can_be_mapped_to_the_size_that_fstat_gave();
            await tests.Every_call_finds_the_end_of_an_open_file_that_another_node_has_resized();
            await new MovedDirectoryTests().A_directory_is_where_another_node_has_moved_it();
        });
}
