using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class VirtualMachineDeclarationTests
{
    private const string Vm = "type: virtual-machine, accel: tcg";
    private const string Disk = "disk: { type: disk, device: /dev/sdb, target: /srv/own }";

    [Theory]
    [InlineData("disks: a.img", "disks", "an absolute path")]
    [InlineData("disks: []", "disks", "is empty")]
    [InlineData("disks: [/a, /a]", "disks", "more than once")]
    [InlineData("disks: [/1, /2, /3, /4, /5, /6, /7]", "disks", "more than 6")]
    [InlineData("disks: /a, memory: 1M", "memory", "from 16M")]
    [InlineData("disks: /a, network: 'bridge:br0'", "mac", "is missing")]
    [InlineData("disks: /a, mac: '53:54:00:12:34:56'", "mac", "unicast")]
    [InlineData("disks: /a, cpu-model: 'max,x=/y'", "cpu-model", "-cpu help")]
    [InlineData("disks: /a, machine: q35", "machine", "a version of q35")]
    [InlineData("disks: /a, vnc: '0.0.0.0:5900'", "vnc", "loopback")]
    [InlineData("disks: /a, disk-bus: nvme", "disk-bus", "cannot migrate")]
    [InlineData("disks: /a, migration: cold", "migration", "live or restart")]
    [InlineData("disks: /a, migration-bandwidth: 0", "migration-bandwidth", "at least 1K")]
    [InlineData("disks: /a, migration-timeout: 0s", "migration-timeout", "from 1s")]
    [InlineData("disks: /srv/own/a, depends-on: [disk]", "migration", "one node mounts at a time")]
    [InlineData("disks: /a, uefi-variables: /srv/own/v", "migration", "one node mounts at a time")]
    [InlineData("disks: /a, cdrom: /srv/own/c.iso", "migration", "one node mounts at a time")]
    [InlineData("disks: /a, cdrom: c.iso", "cdrom", "an absolute path")]
    [InlineData("disks: /a, cdrom: /a", "cdrom", "also in 'disks'")]
    [InlineData("disks: [/1, /2, /3, /4, /5, /6], cdrom: /c", "cdrom", "needs a SATA port")]
    [InlineData("disks: /a, boot-from: cdrom", "boot-from", "there is no drive")]
    [InlineData("disks: /a, guest-agent-timeout: 1m", "guest-agent-timeout", "needs 'guest-agent: on'")]
    [InlineData("disks: /a, guest-agent: on, guest-agent-timeout: 5s", "guest-agent-timeout", "from 30s")]
    public void A_mistake_names_its_key(string keys, string key, string message)
    {
        var problem = Assert.Single(TestRole.Read($"{Disk}\nvm: {{ {Vm}, {keys} }}").Problems);

        Assert.EndsWith($"resources.vm.{key}", problem.Path, StringComparison.Ordinal);
        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_that_moves_by_restart_may_use_the_disk_of_its_role() =>
        Assert.Empty(
            TestRole
                .Read(
                    $"{Disk}\nvm: {{ {Vm}, disks: /srv/own/a, depends-on: [disk], disk-bus: nvme, migration: restart }}"
                )
                .Problems
        );

    [Fact]
    public void A_role_has_one_guest()
    {
        var problem = Assert.Single(TestRole.Read($"one: {{ {Vm}, disks: /a }}\ntwo: {{ {Vm}, disks: /b }}").Problems);

        Assert.Contains("its own role", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_type_is_refused_until_a_rolling_upgrade_is_finished()
    {
        var role = TestRole.Of($"{{ {Vm}, disks: /a }}");

        Assert.Equal(
            "format.not-yet",
            Assert.Throws<HoldfastException>(() => ResourceTypes.RequireFormat(role, 1)).Code
        );
    }

    [Theory]
    [InlineData("guest-agent: on")]
    [InlineData("cdrom: /c.iso")]
    [InlineData("boot-from: disk")]
    [InlineData("tablet: on")]
    [InlineData("safe-tcg-migration: on")]
    public void Newer_keys_need_record_format_3(string key)
    {
        var role = TestRole.Of($"{{ {Vm}, disks: /a, {key} }}");

        Assert.Equal(
            "format.not-yet",
            Assert.Throws<HoldfastException>(() => ResourceTypes.RequireFormat(role, 2)).Code
        );
        ResourceTypes.RequireFormat(role, 3);
    }

    [Fact]
    public void A_declaration_of_the_last_release_gets_no_new_device()
    {
        var role = TestRole.Of($"{{ {Vm}, disks: /a, disk-bus: virtio, memory: 16M }}");

        var arguments = QemuCommandLine.Build(GuestSettings.DefinitionOf(role.Resources[0], "0123abcd"));

        Assert.Contains("16M", arguments);
        Assert.Equal(
            ["pvpanic", "VGA", "isa-debugcon", "virtio-blk-pci"],
            arguments
                .Zip(arguments.Skip(1))
                .Where(pair => pair.First == "-device")
                .Select(pair => pair.Second.Split(',')[0])
        );
    }

    [Theory]
    [InlineData("-name x\n-runas user     change to user id", "-runas")]
    [InlineData("-name x\n-run-with [user=username|uid:gid]", "-run-with")]
    public void Root_is_given_up_with_the_option_that_qemu_has(string help, string option) =>
        Assert.Equal(option, QemuAccount.OptionFor(help).Name);

    [Fact]
    public void Migration_keys_change_without_a_restart()
    {
        var before = TestRole.Of($"{{ {Vm}, disks: /a }}");
        var after = TestRole.Of(
            $"{{ {Vm}, disks: /a, migration: restart, migration-bandwidth: 1G, migration-timeout: 1h }}"
        );

        Assert.True(SpecEffects.Between(before, after).IsInPlace);
    }

    [Fact]
    public void The_hardware_does_not_depend_on_the_host_and_no_format_is_probed()
    {
        var role = TestRole.Of("{ type: virtual-machine, disks: [/a.img, /b.qcow2] }");

        var arguments = QemuCommandLine.Build(GuestSettings.DefinitionOf(role.Resources[0], "0123abcd"));

        Assert.Subset(arguments.ToHashSet(), new HashSet<string> { "-S", "kvm", "pc-q35-7.2", "Westmere,enforce=on" });
        var disks = arguments
            .Where(argument => argument.StartsWith('{'))
            .Select(json => System.Text.Json.Nodes.JsonNode.Parse(json)!);
        Assert.Equal(
            [("raw", true), ("qcow2", true)],
            disks.Select(disk => ((string)disk["driver"]!, (bool)disk["cache"]!["direct"]!))
        );
    }

    [Theory]
    [InlineData("disk.img", null, "there is no file")]
    [InlineData("disk.img", "514649fb", "rename it to end in .qcow2")]
    [InlineData("disk.qcow2", "00000000", "is not a qcow2 image")]
    public async Task A_node_checks_new_disks(string name, string? content, string message)
    {
        var directory = Directory.CreateTempSubdirectory();
        try
        {
            var path = Path.Join(directory.FullName, name);
            if (content is not null)
                await File.WriteAllBytesAsync(path, Convert.FromHexString(content));
            var role = TestRole.Of($"{{ {Vm}, disks: {path} }}");

            Assert.Contains(
                message,
                Assert.Single(await TestRole.CheckOnNodeAsync(role)).Message,
                StringComparison.Ordinal
            );
            Assert.Empty(await TestRole.CheckOnNodeAsync(role, present: role));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
