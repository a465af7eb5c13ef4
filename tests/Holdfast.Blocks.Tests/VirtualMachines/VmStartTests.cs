using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Blocks.VirtualMachines;
using Holdfast.Contracts.Recoveries;
using static Holdfast.Blocks.Tests.VirtualMachines.TinyGuests;

namespace Holdfast.Blocks.Tests.VirtualMachines;

[Tier(Tier.Integration), Area(Area.Instant)]
public sealed class VmStartTests : IAsyncLifetime
{
    private const string Ready = " is running (";
    private Workspace _workspace = null!;

    private string State => _workspace["state, with a comma"];

    public async Task InitializeAsync() => _workspace = await Workspace.CreateAsync();

    public Task DisposeAsync()
    {
        _workspace.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_guest_shows_its_screen_takes_keys_and_ends_the_command_by_powering_off()
    {
        const string Text = "aZ9 ~_|\"?/";
        await _workspace.BackUpBiosGuestAsync(WriteDisk, AwaitTyping($"{Text}\r\u0003"), PowerOff);
        var vm = Start("--state", State);
        var id = await WrittenAsync(vm);

        var screen = await _workspace.Control.SendAsync(id, new RecoveryCommand.Screenshot(), default);
        var refused = await Assert.ThrowsAsync<HoldfastException>(() => SendKeysAsync(id, "x", "no-such-key"));
        await Record.ExceptionAsync(() => SendKeysAsync(id, Text, "enter", "ctrl-c")); // The guest may end first.

        Assert.Contains("The guest has powered off.", (await vm.WaitForExitAsync()).Succeeded());
        Assert.Equal("vm.bad-keys", refused.Code);
        Assert.Equal("PNG", Encoding.ASCII.GetString(screen.Png!, 1, 3));
    }

    [Fact]
    public async Task A_stopped_VM_resumes_with_its_changes_and_a_killed_one_leaves_no_process()
    {
        await _workspace.BackUpBiosGuestAsync(PowerOffIfDiskWasWritten, WriteDisk);
        var first = Start("--state", State, "--shutdown-timeout", "0s");
        await WrittenAsync(first);
        Assert.Contains("its power was cut", (await first.StopAsync()).Errors);
        Assert.True(new UncleanShutdownMarker(State).IsSet);

        var resumed = await Start("--state", State).WaitForExitAsync();
        Assert.Contains("The guest has powered off.", resumed.Succeeded());
        Assert.False(new UncleanShutdownMarker(State).IsSet);

        var killed = Start("--state", _workspace["other"]);
        await WrittenAsync(killed);
        var children = ChildrenOf(killed);
        await killed.KillAsync();
        Assert.NotEmpty(children);
        await Wait.ForDataAsync(() => children.All(HasEnded), "qemu to end");
    }

    [Fact]
    public async Task Stopping_presses_the_power_button()
    {
        var listen = "mov dx, 0x602; mov ax, 0x100; out dx, ax";
        await _workspace.BackUpBiosGuestAsync(listen, WriteDisk, AwaitPowerButton, PowerOff);
        var vm = Start("--state", State, "--shutdown-timeout", "2m");
        await WrittenAsync(vm);

        var output = (await vm.StopAsync()).Succeeded();

        Assert.Contains("The guest has powered off.", output);
        Assert.Contains($"holdfast recovery discard '{State}'", output);
        Assert.Contains($"--state '{State}' --vault {_workspace.Vault} ", output);
        Assert.Contains("--shutdown-timeout 2m", output);
    }

    [Theory]
    [InlineData(PowerOff, false)]
    [InlineData($"{WriteDisk}; {PowerOff}", true)]
    public async Task A_default_state_directory_is_deleted_only_if_the_disk_is_unchanged(string guest, bool isKept)
    {
        await _workspace.BackUpBiosGuestAsync(guest);
        _workspace.Variables["XDG_STATE_HOME"] = _workspace["home"];
        var vm = StartWithPrivateVarLib("--json");

        var status = JsonSerializer.Deserialize(
            (await vm.WaitForExitAsync()).Succeeded(),
            RecoveryJson.Default.RecoveryStatus
        );

        var directory = status!.StateDirectory.Replace("/var/lib/", _workspace["var-lib/"], StringComparison.Ordinal);
        Assert.Equal(isKept, Directory.Exists(directory));
    }

    [Fact]
    [Slow]
    public async Task UEFI_is_detected_and_its_variables_persist()
    {
        await _workspace.BackUpUefiGuestAsync();
        var variables = Path.Join(State, "recovery-data/uefi-variables.fd");
        var first = Start("--state", State, "--shutdown-timeout", "0s");
        await first.WaitForOutputAsync($"{Ready}UEFI");
        await Wait.UntilAsync(
            () => File.ReadAllBytes(variables).AsSpan().IndexOf(Encoding.Unicode.GetBytes(UefiVariable)) >= 0,
            "the guest's variable"
        );
        (await first.StopAsync()).Succeeded();

        var second = await Start("--state", State).WaitForExitAsync();

        Assert.Contains("The guest has powered off.", second.Succeeded());
    }

    [Fact]
    [Slow]
    public async Task A_guest_boots_from_a_container_with_large_sectors()
    {
        await _workspace.BackUpLargeSectorGuestAsync();
        var variables = Path.Join(State, "recovery-data/uefi-variables.fd");

        var vm = Start("--state", State, "--image-format", "qcow2", "--shutdown-timeout", "0s");

        await vm.WaitForOutputAsync($"{Ready}UEFI");
        await Wait.UntilAsync(
            () => File.ReadAllBytes(variables).AsSpan().IndexOf(Encoding.Unicode.GetBytes(UefiVariable)) >= 0,
            "the guest's variable"
        );
        Assert.Contains("the disks are NVMe", vm.Errors);
    }

    [Fact]
    public async Task VNC_asks_for_the_password()
    {
        await _workspace.BackUpBiosGuestAsync(Hang);
        await File.WriteAllTextAsync(_workspace["vnc"], "s3cret\n");
        var address = FreeAddress();
        var vm = Start(
            "--state",
            State,
            "--vnc",
            $"{address}",
            "--vnc-password-file",
            _workspace["vnc"],
            "--network",
            "user"
        );
        await vm.WaitForOutputAsync($"vnc://{address}");

        using var client = new TcpClient();
        await client.ConnectAsync(address);
        var (version, securityTypes) = (new byte[12], new byte[2]);
        await client.GetStream().ReadExactlyAsync(version);
        await client.GetStream().WriteAsync(version);
        await client.GetStream().ReadExactlyAsync(securityTypes);

        Assert.Equal("0102", Convert.ToHexString(securityTypes)); // One type: VNC authentication.
        Assert.All(ChildrenOf(vm), child =>
            Assert.DoesNotContain("s3cret", File.ReadAllText($"/proc/{child}/cmdline"))
        );
    }

    [RootFact]
    public async Task A_bridged_VM_is_a_port_of_the_bridge_and_a_missing_bridge_leaves_nothing_behind()
    {
        await _workspace.BackUpBiosGuestAsync(Hang);
        string[] command =
        [
            "--net",
            "sh",
            "-ec",
            "ip link add br7 type bridge; exec \"$@\"",
            "sh",
            Workspace.Program,
            "vm",
            "start",
            "latest",
            "--memory",
            "64M",
            "--state",
            State,
            "--network",
        ];

        (await _workspace.RunAsync("unshare", [.. command, "bridge:lo"])).FailedWith("vm.bridge-failed");
        Assert.False(Directory.Exists(State));
        var vm = _workspace.Start("unshare", [.. command, "bridge:br7"]);
        await vm.WaitForOutputAsync(Ready);

        var ports = await _workspace.RunAsync(
            "nsenter",
            $"--net=/proc/{vm.Id}/ns/net",
            "ip",
            "link",
            "show",
            "master",
            "br7"
        );
        Assert.Contains("hfvm", ports.Succeeded());
    }

    // No vault exists at this path, so nothing can start even if a check is missing.
    [Theory]
    [InlineData("usage.vnc-password", "--vnc", "192.0.2.1:5900")]
    [InlineData("usage.vm-option", "--vnc", "127.0.0.1:80")]
    [InlineData("usage.vm-option", "--network", "user,hostfwd=tcp::22-:22")]
    [InlineData("usage.vm-option", "--memory", "1M")]
    [InlineData("usage.vm-disks", "b", "c", "d", "e", "f", "0")]
    public async Task Invalid_options_are_refused(string code, params string[] options)
    {
        var result = await Start([.. options, "--state", State, "--vault", _workspace["missing"]]).WaitForExitAsync();

        result.FailedWith(code);
        Assert.False(Directory.Exists(State));
    }

    private static List<string> ChildrenOf(TestProcess program) =>
        [
            .. Directory
                .GetDirectories("/proc")
                .Select(directory => Path.GetFileName(directory))
                .Where(id => id.All(char.IsAsciiDigit) && Stat(id) is [_, var parent, ..] && parent == $"{program.Id}"),
        ];

    private static bool HasEnded(string process) => Stat(process) is [] or ["Z", ..];

    private static string[] Stat(string process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1].Split(' ');
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static IPEndPoint FreeAddress() => new(IPAddress.Loopback, TestPorts.Reserve());

    private TestProcess Start(params string[] options) =>
        _workspace.StartHoldfast([
            "vm",
            "start",
            "latest",
            .. options.Contains("--memory") ? options : ["--memory", "128M", .. options],
        ]);

    /// <summary>Root's default state is below /var/lib, which a test must not change.</summary>
    private TestProcess StartWithPrivateVarLib(params string[] options) =>
        Environment.IsPrivilegedProcess
            ? _workspace.Start(
                "unshare",
                [
                    "--mount",
                    "sh",
                    "-ec",
                    "mkdir \"$0\"; mount --bind \"$0\" /var/lib; exec \"$@\"",
                    _workspace["var-lib"],
                    Workspace.Program,
                    "vm",
                    "start",
                    "latest",
                    "--memory",
                    "64M",
                    .. options,
                ]
            )
            : Start(options);

    /// <summary>Waits until the guest has written to its disk, and returns the recovery's ID.</summary>
    private async Task<string> WrittenAsync(TestProcess vm)
    {
        await vm.WaitForOutputAsync(Ready);
        var id = Assert.Single(await _workspace.Control.ListAsync(default)).Id;
        await Wait.UntilAsync(
            async () => (await _workspace.Control.ListAsync(default)).Any(status => status.ChangedBytes > 0),
            "the guest's write"
        );
        return id;
    }

    private Task<RecoveryReply> SendKeysAsync(string id, string text, params string[] keys) =>
        _workspace.Control.SendAsync(id, new RecoveryCommand.SendKeys(text, keys), default);
}
