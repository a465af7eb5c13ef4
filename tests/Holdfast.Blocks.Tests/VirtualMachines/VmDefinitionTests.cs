using System.Net;
using System.Text.Json.Nodes;
using Holdfast.Blocks.VirtualMachines;
using Holdfast.Linux.Qemu;

namespace Holdfast.Blocks.Tests.VirtualMachines;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class VmDefinitionTests
{
    private const string EfiSystem = "c12a7328-f81f-11d2-ba4b-00a0c93ec93b";
    private const string BiosBoot = "21686148-6449-6e6f-744e-656564454649";
    private const string LinuxData = "0fc63daf-8483-4772-8e79-3d69d8477de4";
    private static readonly VmHardware Hardware = new() { Firmware = Firmware.Bios, Accelerator = Accelerator.Tcg };

    [Fact]
    public void By_default_a_VM_is_sandboxed_and_has_no_network_or_VNC()
    {
        var arguments = Build(Hardware);

        Assert.Contains("-nodefaults", arguments); // Without it, qemu adds a network card with NAT.
        Assert.Empty(arguments.Intersect(["-netdev", "-nic", "-net", "-vnc"]));
        Assert.StartsWith("on,", Values(arguments, "-sandbox").Single());
        Assert.Contains("ide-hd,bus=ide.0,werror=report,rerror=report,drive=disk0,bootindex=0", arguments);
    }

    [Fact]
    public void A_bridge_keeps_the_sandbox_and_has_a_stable_address()
    {
        var arguments = Build(Hardware with { Accelerator = Accelerator.Kvm, Network = new(NicModel.Virtio, "br0") });

        Assert.Equal(["kvm"], Values(arguments, "-accel"));
        Assert.Contains("spawn=deny", Values(arguments, "-sandbox").Single());
        Assert.Equal(["tap,ifname=hfvm0123abcd,script=no,downscript=no,id=net"], Values(arguments, "-netdev"));
        Assert.Contains("virtio-net-pci,netdev=net,mac=52:54:01:23:ab:cd,romfile=", arguments);
    }

    [Fact]
    public void Paths_stay_text_and_the_password_stays_out()
    {
        const string Path = "/a,b=\"c\"";
        var hardware = Hardware with { Firmware = Firmware.Uefi, Vnc = IPEndPoint.Parse("[::1]:5907") };

        var arguments = QemuCommandLine.Build(new("0123abcd", hardware, [Path], Path) { VncPassword = "s3cret" });

        var nodes = Values(arguments, "-blockdev").Select(json => JsonNode.Parse(json)!).ToList();
        Assert.Equal((Path, Path), ((string?)nodes[1]["filename"], (string?)nodes[2]["server"]!["path"]));
        Assert.Equal(["[::1]:7,password=on"], Values(arguments, "-vnc"));
        Assert.DoesNotContain("s3cret", string.Concat(arguments));
    }

    [Theory]
    [InlineData(Firmware.Uefi, false, LinuxData, EfiSystem)]
    [InlineData(Firmware.Uefi, true, EfiSystem)]
    [InlineData(Firmware.Uefi, false, BiosBoot, EfiSystem)]
    [InlineData(Firmware.Bios, true, BiosBoot, EfiSystem)]
    [InlineData(Firmware.Bios, true, LinuxData)]
    public void The_firmware_follows_the_GPT(Firmware expected, bool hasBootCode, params string[] types) =>
        Assert.Equal(expected, FirmwareDetection.Detect(Gpt(hasBootCode, types)));

    [Theory]
    [InlineData(0xEF, Firmware.Uefi)]
    [InlineData(0x83, Firmware.Bios)]
    public void The_firmware_follows_the_MBR(byte type, Firmware expected)
    {
        var head = new byte[1024];
        (head[466], head[510], head[511]) = (type, 0x55, 0xAA);

        Assert.Equal(expected, FirmwareDetection.Detect(head));
    }

    [Fact]
    public void A_damaged_or_truncated_GPT_still_gives_a_firmware()
    {
        var random = new Random(69);
        for (var round = 0; round < 2000; round++)
        {
            var head = Gpt(hasBootCode: false, [EfiSystem]);
            random.NextBytes(head.AsSpan(512 + random.Next(72, 88), random.Next(1, 5)));

            Assert.NotEqual(Firmware.Auto, FirmwareDetection.Detect(head.AsSpan(0, random.Next(head.Length))));
        }
    }

    [Theory]
    [InlineData("flags\t\t: fpu vmx sse", true)]
    [InlineData("flags\t\t: fpu svm", true)]
    [InlineData("flags\t\t: fpu hypervisor svm_lock", false)]
    public void KVM_needs_hardware_virtualization(string flags, bool expected) =>
        Assert.Equal(expected, Kvm.HasVirtualizationFlag(["model name\t: vmx", flags]));

    [Fact]
    public void Every_printable_character_has_its_own_keys_and_others_are_refused()
    {
        var printable = string.Concat(Enumerable.Range(' ', 95).Select(code => (char)code));

        Assert.Equal(95, Keystrokes.Parse(printable, []).Select(keys => string.Join('-', keys)).Distinct().Count());
        Assert.Equal("ctrl alt delete", string.Join(' ', Keystrokes.Parse("", ["Ctrl+Alt+Del"]).Single()));
        Assert.All(["é", new string('a', Keystrokes.MaxCharacters + 1)], text =>
            Assert.Equal("vm.bad-keys", Assert.Throws<HoldfastException>(() => Keystrokes.Parse(text, [])).Code)
        );
    }

    private static IReadOnlyList<string> Build(VmHardware hardware) =>
        QemuCommandLine.Build(new("0123abcd", hardware, ["/disk"], "/variables"));

    private static IEnumerable<string> Values(IReadOnlyList<string> arguments, string option) =>
        arguments.Skip(1).Where((_, index) => arguments[index] == option);

    private static byte[] Gpt(bool hasBootCode, string[] types)
    {
        var head = new byte[4096];
        "EFI PART"u8.CopyTo(head.AsSpan(512));
        (head[0], head[512 + 72], head[512 + 80], head[512 + 84]) = (hasBootCode ? (byte)0xEB : (byte)0, 2, 128, 128);
        foreach (var (index, type) in types.Index())
            new Guid(type).ToByteArray().CopyTo(head, 1024 + index * 128);
        return head;
    }
}
