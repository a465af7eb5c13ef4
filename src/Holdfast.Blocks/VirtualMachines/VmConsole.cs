using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Qemu;
using Holdfast.Linux.Qemu;

namespace Holdfast.Blocks.VirtualMachines;

/// <summary>The screen, the keyboard and the text output of a virtual machine.</summary>
public sealed class VmConsole(QemuProcess qemu, TimeProvider time) : IDisposable
{
    private const int VgaTextAddress = 0xB8000;
    private const int VgaTextBytes = 32 << 10;
    private const int KeyHoldMilliseconds = 5;

    // The keyboard controller buffers only a few keys, and firmware polls it.
    private static readonly TimeSpan KeyInterval = TimeSpan.FromMilliseconds(25);

    private readonly SemaphoreSlim _keyboard = new(1, 1);

    public async Task<Screenshot> CaptureAsync(CancellationToken cancellationToken) =>
        Screenshot.FromPpm(await DumpAsync("screendump", [], cancellationToken));

    public async Task SendAsync(IReadOnlyList<string[]> strokes, CancellationToken cancellationToken)
    {
        await _keyboard.WaitAsync(cancellationToken);
        try
        {
            foreach (var stroke in strokes)
            {
                JsonNode[] keys = [.. stroke.Select(key => new JsonObject { ["type"] = "qcode", ["data"] = key })];
                JsonObject arguments = new() { ["keys"] = new JsonArray(keys), ["hold-time"] = KeyHoldMilliseconds };
                await qemu.ExecuteAsync("send-key", arguments, cancellationToken);
                await Task.Delay(KeyInterval, time, cancellationToken);
            }
        }
        finally
        {
            _keyboard.Release();
        }
    }

    /// <summary>Returns the characters in VGA text memory. In a graphics mode they are meaningless.</summary>
    public async Task<string> ReadScreenTextAsync(CancellationToken cancellationToken)
    {
        JsonObject range = new() { ["val"] = VgaTextAddress, ["size"] = VgaTextBytes };
        var cells = await DumpAsync("pmemsave", range, cancellationToken);
        return Encoding.Latin1.GetString([.. cells.Where((_, index) => index % 2 == 0)]);
    }

    /// <summary>Returns the output since the last call from one of the logs of <see cref="QemuCommandLine"/>.</summary>
    public async Task<string> ReadLogAsync(string log, CancellationToken cancellationToken)
    {
        JsonObject arguments = new()
        {
            ["device"] = log,
            ["size"] = QemuCommandLine.LogBytes,
            ["format"] = "base64",
        };
        var data = await qemu.ExecuteAsync("ringbuf-read", arguments, cancellationToken);
        return Encoding.Latin1.GetString(Convert.FromBase64String((string)data!));
    }

    public void Dispose() => _keyboard.Dispose();

    // These commands can only write to a file. The directory is private and in memory.
    private async Task<byte[]> DumpAsync(string command, JsonObject arguments, CancellationToken cancellationToken)
    {
        using var directory = SocketDirectory.Create();
        var path = directory.PathOf("dump");
        arguments["filename"] = path;
        await qemu.ExecuteAsync(command, arguments, cancellationToken);
        return await File.ReadAllBytesAsync(path, cancellationToken);
    }
}
