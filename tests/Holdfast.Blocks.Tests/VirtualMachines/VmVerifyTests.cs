using System.Text.Json;
using Holdfast.Blocks.Tests.Support;
using static Holdfast.Blocks.Tests.VirtualMachines.TinyGuests;

namespace Holdfast.Blocks.Tests.VirtualMachines;

[Tier(Tier.Integration), Area(Area.Instant)]
[Slow]
public sealed class VmVerifyTests : IAsyncLifetime
{
    private Workspace _workspace = null!;

    public static TheoryData<string, string> BrokenGuests =>
        new()
        {
            { "int 0x18", "the BIOS found no bootable disk" },
            { PrintOnScreen("grub rescue> "), "GRUB stopped at its rescue prompt" },
            { Reset, "the guest restarts in a loop" },
            { Panic, "the kernel panicked" },
            {
                $"{WriteDisk}; {WaitTenSeconds}; {WriteDisk}; {PowerOff}",
                "the guest powers itself off, even without the power button"
            },
        };

    public async Task InitializeAsync() => _workspace = await Workspace.CreateAsync();

    public Task DisposeAsync()
    {
        _workspace.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    [Slow]
    public async Task A_guest_that_shuts_down_on_the_power_button_passes_and_leaves_only_its_screenshot()
    {
        await _workspace.BackUpBiosGuestAsync(
            PrintOnScreen("login: "),
            WriteDisk,
            AwaitPowerButton,
            WriteDisk,
            PowerOff
        );

        var (exitCode, reason) = await VerifyAsync();

        Assert.Equal(
            (0, "the guest wrote to its disk and shut down when the power button was pressed"),
            (exitCode, reason)
        );
        Assert.Empty(Directory.GetFileSystemEntries(_workspace["scratch"]));
    }

    [Theory]
    [MemberData(nameof(BrokenGuests))]
    [Slow]
    public async Task A_broken_guest_fails_with_the_cause(string guest, string cause)
    {
        await _workspace.BackUpBiosGuestAsync(guest);

        Assert.Equal((4, cause), await VerifyAsync());
    }

    [RootFact]
    public async Task An_unprivileged_account_can_verify()
    {
        await _workspace.BackUpBiosGuestAsync(PrintOnSerial("ready"));
        var scratch = Directory.CreateDirectory(_workspace["scratch"]).FullName;
        (await _workspace.RunAsync("chown", "-R", "nobody", _workspace.Root)).Succeeded();

        // The capability lets the account reach a build below a private home directory; it allows no writes.
        var result = await _workspace.RunAsync(
            "setpriv",
            [
                "--reuid=nobody",
                "--regid=nogroup",
                "--clear-groups",
                "--inh-caps=+dac_read_search",
                "--ambient-caps=+dac_read_search",
                Workspace.Program,
                "vm",
                "verify",
                "latest",
                "--memory=64M",
                "--expect=ready",
                $"--scratch={scratch}",
            ]
        );

        Assert.Contains("booted: the guest printed", result.Succeeded());
    }

    [Fact]
    public async Task A_guest_that_boots_from_damaged_data_fails()
    {
        var data = await _workspace.BackUpDiskAsync("head -c 1M /dev/urandom >disk.img");
        var pack = Directory
            .GetFiles(Path.Join(_workspace.Vault, "data"), "*", SearchOption.AllDirectories)
            .MaxBy(file => new FileInfo(file).Length)!;
        await _workspace.BackUpBiosGuestAsync(
            "mov ax, 0x4200; mov dl, 0x81; mov si, offset packet; int 0x13",
            PrintOnSerial("ready")
        );
        var content = await File.ReadAllBytesAsync(pack);
        for (var at = 8192; at < content.Length - 8192; at += 4096)
            content[at] ^= 1;
        File.Delete(pack);
        await File.WriteAllBytesAsync(pack, content);

        var (exitCode, reason) = await VerifyAsync(data, "--expect", "ready");

        Assert.Equal(4, exitCode);
        Assert.StartsWith("the image is damaged", reason);
    }

    [Fact]
    public async Task A_guest_that_hangs_in_its_boot_sector_fails()
    {
        await _workspace.BackUpBiosGuestAsync(Hang);

        Assert.Equal((4, "the guest did not write to its disk within 2s"), await VerifyAsync("--timeout", "2s"));
    }

    [Fact]
    public async Task A_guest_boots_from_every_controller_with_a_second_disk()
    {
        var data = await _workspace.BackUpDiskAsync("truncate -s 1M disk.img; echo data | dd of=disk.img conv=notrunc");
        var readSecondDisk = "mov ax, 0x4200; mov dl, 0x81; mov si, offset packet; int 0x13; 1: jc 1b";
        await _workspace.BackUpBiosGuestAsync(readSecondDisk, WriteDisk, PrintOnSerial("ready"));

        foreach (var bus in Tier.IsLong ? ["sata", "virtio", "scsi", "nvme"] : (string[])["virtio"])
            Assert.Equal(0, (await VerifyAsync(data, "--disk-bus", bus, "--expect", "ready")).ExitCode);
    }

    [Theory]
    [Slow]
    [InlineData("BOOTX64.EFI", 0, "the expected text")]
    [InlineData("OTHER.EFI", 4, "opened its shell")]
    public async Task A_UEFI_guest_needs_the_default_loader(string loader, int exitCode, string reason)
    {
        await _workspace.BackUpUefiGuestAsync(loader);

        var result = await VerifyAsync("--expect", "UEFI guest is up");

        Assert.Equal(exitCode, result.ExitCode);
        Assert.Contains(reason, result.Reason);
    }

    [LinuxGuestFact]
    [Slow]
    public async Task Linux_passes_and_fails_once_its_root_file_system_is_destroyed()
    {
        await _workspace.BackUpDiskAsync(LinuxGuest.Script);
        Assert.Equal(0, (await VerifyAsync()).ExitCode);

        await _workspace.BackUpDiskAsync($"{LinuxGuest.Script}\n{LinuxGuest.DestroyRoot}");
        Assert.Equal((4, "the kernel panicked"), await VerifyAsync());
    }

    private async Task<(int ExitCode, string Reason)> VerifyAsync(params string[] options)
    {
        var scratch = Directory.CreateDirectory(_workspace["scratch"]).FullName;
        var screenshot = _workspace["screen.png"];
        File.Delete(screenshot);
        var result = await _workspace.HoldfastAsync([
            "vm",
            "verify",
            "latest",
            .. options,
            "--memory",
            "256M",
            "--cpus",
            "1",
            "--scratch",
            scratch,
            "--screenshot",
            screenshot,
            "--json",
        ]);
        Assert.True(File.Exists(screenshot), result.Errors);
        return (result.ExitCode, JsonElement.Parse(result.Output).GetProperty("reason").GetString()!);
    }
}
