using System.Diagnostics;
using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Guests;

/// <summary>An emulated machine with virtio disks, and no network unless its options add one.</summary>
public sealed class GuestMachine : IAsyncDisposable
{
    private static readonly TimeSpan PowerOffLimit = TimeSpan.FromMinutes(10);

    private readonly Process _qemu;
    private readonly DirectoryInfo _sockets;

    private GuestMachine(Process qemu, DirectoryInfo sockets, SerialShell console, SerialShell shell) =>
        (_qemu, _sockets, Console, Shell) = (qemu, sockets, console, shell);

    /// <summary>Gets the first serial port, with the kernel's messages.</summary>
    public SerialShell Console { get; }

    /// <summary>Gets the second serial port, on which a <see cref="DebianGuest"/> has root's shell.</summary>
    public SerialShell Shell { get; }

    /// <summary>Boots a <see cref="DebianGuest"/> and waits for its shell.</summary>
    /// <param name="disks">Raw files, which become vda, vdb and so on.</param>
    /// <param name="options">More options for qemu.</param>
    public static Task<GuestMachine> BootAsync(IReadOnlyList<string> disks, params string[] options) =>
        StartAsync(disks, options, guest => guest.Shell.AwaitShellAsync());

    /// <summary>Boots recovery media, and logs in on the <see cref="Console"/>.</summary>
    public static Task<GuestMachine> BootMediaAsync(string iso, IReadOnlyList<string> disks) =>
        StartAsync(disks, ["-cdrom", iso, "-boot", "d"], async guest =>
        {
            await guest.Console.ExpectAsync("login:");
            await guest.Console.TypeAsync("root");
            await guest.Console.ExpectAsync("RESCUE ");
            await guest.Console.TypeAsync("stty raw -echo; exec bash --noediting 2>/dev/null");
            await guest.Console.AwaitShellAsync();
        });

    /// <summary>Shuts a <see cref="DebianGuest"/> down.</summary>
    public async Task PowerOffAsync()
    {
        await Shell.TypeAsync("systemctl poweroff");
        await _qemu.WaitForExitAsync().WaitAsync(PowerOffLimit, TimeProvider.System);
    }

    /// <summary>Cuts the power.</summary>
    public async ValueTask DisposeAsync()
    {
        _qemu.Kill();
        await _qemu.WaitForExitAsync();
        _qemu.Dispose();
        Console.Dispose();
        Shell.Dispose();
        _sockets.Delete(recursive: true);
    }

    private static async Task<GuestMachine> StartAsync(
        IReadOnlyList<string> disks,
        string[] options,
        Func<GuestMachine, Task> ready
    )
    {
        var sockets = Directory.CreateTempSubdirectory("holdfast-guest-");
        var (console, shell) = (Path.Join(sockets.FullName, "console"), Path.Join(sockets.FullName, "shell"));
        var qemu = Process.Start(
            Command.StartInfo([
                .. "qemu-system-x86_64 -accel tcg -cpu Nehalem -m 2G -nodefaults -vga std -display none -no-reboot".Split(
                    ' '
                ),
                .. new[] { console, shell }.SelectMany(path =>
                    new[] { "-serial", $"unix:{path},server=on,wait=off,logfile={path}.log" }
                ),
                .. disks.SelectMany(disk => new[] { "-drive", $"file={disk},format=raw,if=virtio,cache=unsafe" }),
                .. options,
            ])
        )!;
        GuestMachine? guest = null;
        try
        {
            guest = new(qemu, sockets, await SerialShell.ConnectAsync(console), await SerialShell.ConnectAsync(shell));
            await ready(guest);
            return guest;
        }
        catch (Exception error)
        {
            qemu.Kill();
            await (guest?.DisposeAsync() ?? default);
            throw new InvalidOperationException($"The guest did not start. Its console:\n{guest?.Console.Text}", error);
        }
    }
}
