using System.Net.Sockets;
using System.Text.Json.Nodes;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Overlays;
using Holdfast.Linux.Native;
using Holdfast.Protection.Ranges;
using Holdfast.Vault.Blobs;

namespace Holdfast.Blocks.Disks;

/// <summary>The guest's disk in a container file, decoded by a qemu-storage-daemon that reads the vault over NBD.</summary>
internal sealed class ContainerDevice : ISparseImage
{
    private readonly SocketDirectory _sockets = SocketDirectory.Create();
    private readonly List<NbdServer> _servers = [];
    private readonly string _format;
    private readonly Action<HoldfastException> _onError;
    private readonly Lock _lock = new();
    private StorageDaemon? _daemon;
    private NbdClient? _client;
    private string _node = "";
    private Task<RangeSet>? _data;
    private volatile HoldfastException? _vaultError;

    private ContainerDevice(DiskLayer top, Action<HoldfastException> onError) =>
        (Length, _format, _onError) = (top.Header!.Length, top.Format, onError);

    public long Length { get; }

    private string DaemonSocket => _sockets.PathOf("daemon");

    public static async Task<ContainerDevice> OpenAsync(
        IBlobSource source,
        IReadOnlyList<DiskLayer> layers,
        Action<HoldfastException> onError,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var device = new ContainerDevice(layers[0], onError);
        try
        {
            device._daemon = await StorageDaemon.StartAsync(device.DaemonSocket, time, cancellationToken);
            await device.ExportAsync(device._daemon, source, layers).WaitAsync(cancellationToken);
            return device;
        }
        catch (Exception error)
        {
            await device.DisposeAsync();
            if (error is HoldfastException { Code: "qemu.command-failed" })
                throw device._vaultError ?? device.Undecodable(error.Message);
            throw;
        }
    }

    public async ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        // qemu can take the size of a VHD from its geometry, which is rounded down.
        var count = (int)Math.Clamp(_client!.Length - offset, 0, buffer.Length);
        buffer.Span[count..].Clear();
        try
        {
            await _client.ReadAsync(offset, buffer[..count], cancellationToken);
        }
        catch (BlockDeviceException error)
        {
            throw Failed($"{error.Message} at byte {offset}");
        }
    }

    public async ValueTask<(long Length, bool IsZero)> GetExtentAsync(
        long offset,
        long limit,
        CancellationToken cancellationToken
    )
    {
        Task<RangeSet> finding;
        lock (_lock)
            finding = _data = _data is null or { IsFaulted: true } ? FindDataAsync() : _data;
        return (await finding.WaitAsync(cancellationToken)).ExtentAt(offset, limit);
    }

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        ValueTask.FromException(ImageDevice.ReadOnly());

    public ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken) =>
        ValueTask.FromException(ImageDevice.ReadOnly());

    public ValueTask FlushAsync(CancellationToken cancellationToken) => default;

    public async ValueTask DisposeAsync()
    {
        // The files go first, so that qemu waits for no unreachable vault.
        foreach (var server in _servers)
            await server.DisposeAsync();
        if (_client is not null)
            await _client.DisposeAsync();
        if (_daemon is not null)
            await _daemon.DisposeAsync();
        _sockets.Dispose();
    }

    private async Task ExportAsync(StorageDaemon daemon, IBlobSource source, IReadOnlyList<DiskLayer> layers)
    {
        string? backing = null;
        foreach (var (image, format, header) in layers.Reverse())
        {
            var isFlat = header is null or { IsFlat: true };
            var file = new ImageDevice(image, source, ReportVaultError, isFlat ? header?.Length : null);
            ISparseImage served = header?.ClusterSize is { } cluster
                ? new TruncationGuard(file, cluster, ReportVaultError)
                : file;
            _servers.Add(new(_sockets.PathOf($"file-{_servers.Count}"), served));
            var node = StorageDaemon.NbdOptions(_servers[^1].Path);
            if (!isFlat)
            {
                node = new JsonObject
                {
                    ["driver"] = format == ImageFormats.Vhd ? "vpc" : format,
                    ["file"] = node,
                    ["read-only"] = true,
                };
            }

            // Without this key, even if it is null, qemu opens the path in the header.
            if (format is ImageFormats.Qcow2 or ImageFormats.Vmdk)
                node["backing"] = backing;
            backing = await daemon.AddNodeAsync(node);
        }

        _node = backing!;
        _client = await daemon.ExportAsync(_node, writable: false);
    }

    private async Task<RangeSet> FindDataAsync()
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(DaemonSocket));
            var stream = new NetworkStream(socket);
            await using var client = await NbdReadClient.OpenAsync(stream, _node, NbdReadClient.Allocation, default);
            return await client.FindExtentsAsync(flags => (flags & NbdReadClient.ZeroFlag) == 0, default);
        }
        catch (Exception error) when (error is IOException or SocketException or InvalidDataException)
        {
            throw Failed(error.Message);
        }
    }

    private void ReportVaultError(HoldfastException error)
    {
        _vaultError = error;
        _onError(error);
    }

    private BlockDeviceException Failed(string cause)
    {
        var error = _vaultError ?? Undecodable(cause);
        _onError(error);
        return new(Errno.InputOutput, error.Message, error);
    }

    private HoldfastException Undecodable(string cause) =>
        new(
            ErrorKind.Conflict,
            "image.undecodable",
            $"qemu cannot read the {_format} file: {cause.TrimEnd('.')}.",
            "Get the file with 'holdfast restore', and repair it with 'qemu-img check -r all'."
        );
}
