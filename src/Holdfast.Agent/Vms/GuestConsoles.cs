using System.Collections.Concurrent;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Linux.Network;

namespace Holdfast.Agent.Vms;

/// <summary>Opens the serial ports and screens of the guests on this node.</summary>
internal sealed class GuestConsoles
{
    public const string Serial = "serial";
    public const string Screen = "screen";

    private readonly ConcurrentDictionary<GuestFiles, bool> _serialInUse = [];

    /// <summary>Runs a session on the <see cref="Serial"/> port or the <see cref="Screen"/>.</summary>
    public async Task UseAsync(LocalGuest guest, string console, Func<Stream, Task> session, CancellationToken token)
    {
        // qemu would leave a second client of the serial port waiting, and later send its keys to the guest.
        var isSerial = console == Serial;
        if (isSerial && !_serialInUse.TryAdd(guest.Files, true))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "vm.console-busy",
                $"The serial console of {guest.Role} is in use.",
                $"'holdfast events --role {guest.Role}' shows who opened it.",
                details: new(SuggestedAction.Show($"role:{guest.Role}"))
            );
        try
        {
            await using var stream = await ConnectAsync(
                guest,
                isSerial ? guest.Files.Serial : guest.Files.Screen,
                token
            );
            await session(stream);
        }
        finally
        {
            if (isSerial)
                _serialInUse.TryRemove(guest.Files, out _);
        }
    }

    private static async Task<Stream> ConnectAsync(LocalGuest guest, string socket, CancellationToken token)
    {
        try
        {
            return await UnixSockets.ConnectAsync(socket, token);
        }
        catch (IOException) when (File.Exists(guest.Files.Control) && !File.Exists(socket))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "vm.no-console",
                $"The guest of {guest.Role} has no console, because an earlier release started its qemu.",
                $"Migrate it once: holdfast role move {guest.Role}"
            );
        }
        catch (IOException)
        {
            throw guest.NotRunning();
        }
    }
}
