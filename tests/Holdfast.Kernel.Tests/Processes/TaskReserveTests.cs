using Holdfast.Kernel.Tests.Disks;
using Holdfast.Kernel.Tests.Machine;
using Holdfast.Leash.Tests.Running;

namespace Holdfast.Kernel.Tests.Processes;

/// <summary>In a machine, because a build host may have the pids controller only in cgroup v1.</summary>
[Collection(MachineCollection.Name)]
[Tier(Tier.Machine), Area(Area.Resources)]
public sealed class TaskReserveTests(VirtualMachine machine)
{
    private const string Service = "/sys/fs/cgroup/reserve.service";
    private const string Enter = $"echo 0 >{Service}/cgroup.procs";

    [MachineFact]
    public Task A_role_that_forks_without_end_leaves_room_for_the_node_and_for_other_roles() =>
        machine.RunAsync(async () =>
        {
            await SharedDisk.ShellAsync(
                $"echo +pids >/sys/fs/cgroup/cgroup.subtree_control; mkdir {Service}; echo 120 >{Service}/pids.max"
            );
            await using (var leash = await RunningLeash.StartBelowAsync("sh", "-c", $"{Enter}; exec \"$@\"", "sh"))
            {
                await leash.ArmedAsync(TimeSpan.FromMinutes(10));

                await leash.StartShellAsync(
                    "bomb/main",
                    "exec perl -e 'while (defined($child = fork)) { $child or sleep } sleep'"
                );
                await Wait.UntilAsync(
                    async () =>
                        (await SharedDisk.ShellAsync($"cat {Service}/*/role-bomb/pids.events")).Trim() != "max 0",
                    "the role's limit"
                );

                foreach (var unit in (string[])["@node", "other/main"])
                {
                    var proof = leash.MakeFile(unit[..3]);
                    await leash.StartShellAsync(unit, $"/bin/echo forked >{proof}; exec sleep infinity");
                    await Wait.UntilAsync(() => File.Exists(proof) && File.ReadAllText(proof) == "forked\n", unit);
                }

                Assert.Equal("60\n", await SharedDisk.ShellAsync($"cat {Service}/*/role-bomb/pids.current"));
            }

            // As systemd does after a stop, and for the next start.
            await SharedDisk.ShellAsync(
                $"""
                mkdir {Service}/.control {Service}/slow
                (echo 0 >{Service}/slow/cgroup.procs; exec sleep 600) >/dev/null 2>&1 &
                (echo 0 >{Service}/.control/cgroup.procs; exec $HOLDFAST_LEASH_PROGRAM --sweep --run /run/none)
                ({Enter})
                kill $!
                """
            );
        });
}
