using System.Net.Sockets;
using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Processes;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>A node with the volume mounted by a process of its own. Its socket proves its identity.</summary>
internal sealed partial class LabNode : IAsyncDisposable
{
    private const int ForcedUnmount = 1;

    private readonly Socket _listener;
    private readonly string _path;
    private readonly Action<string> _log;
    private volatile LossyStream? _stream;
    private volatile bool _isCutOff;
    private ChildProcess? _process;

    public LabNode(string workspace, string name, Func<VolumeServer?> server, Action<string> log)
    {
        (Member, _path, _log) = (new(name, "1"), Directory.CreateDirectory($"{workspace}/{name}").FullName, log);
        _listener = UnixSockets.Listen($"{_path}.sock", stream =>
        {
            if (!_isCutOff && server() is { } current)
                _ = current.ServeAsync(_stream = new(stream), Member);
            else if (ServeWithRelease is { } serve)
                _ = serve(stream, name);
            else
                stream.Dispose();
        });
    }

    public VolumeMember Member { get; }

    /// <summary>Gets or sets what serves this node while the lab has no server of its own.</summary>
    public Func<Stream, string, Task>? ServeWithRelease { get; set; }

    public string this[string name] => $"{_path}/{name}";

    public static ChildProcess StartProgram(params string[] arguments) =>
        ChildProcess.Start(new("dotnet", [typeof(Program).Assembly.Location, .. arguments]));

    public async Task MountAsync(
        TimeSpan ownerTimeout,
        TimeSpan silenceTimeout,
        int maxCacheWeight = 5000,
        bool isReleased = false
    )
    {
        string[] build = isReleased ? [ReleasedBuild.Command] : [];
        var process = _process = StartProgram([
            .. build,
            "mount",
            _path,
            $"{_path}.sock",
            $"{ownerTimeout}",
            $"{silenceTimeout}",
            $"{maxCacheWeight}",
        ]);
        _ = Shell.InBackground(() =>
        {
            while (process.StandardError.ReadLine() is { } line)
                _log($"{Member.Node}: {line}");
        });
        Assert.Equal("mounted", await process.StandardOutput.ReadLineAsync());
    }

    public PosixFile Open(string name, int flags = LibC.ReadWrite | LibC.Create) => new(this[name], flags);

    public void LoseReplies() => _stream!.LoseReplies();

    public void Disconnect() => _stream?.Dispose();

    public void CutOff()
    {
        _isCutOff = true;
        Disconnect();
    }

    public void Rejoin() => _isCutOff = false;

    public Task<string> GetStatusAsync() => CommandAsync("status");

    public Task ReconnectAsync() => CommandAsync("reconnect");

    public async Task UnmountAsync()
    {
        await CommandAsync("unmount");
        _process!.StandardInput.Close();
        await _process.WaitForExitAsync(default).WaitAsync(Wait.Limit);
        Assert.Equal(0, _process.ExitCode);
    }

    public async Task KillAsync()
    {
        if (_process is null)
            return;
        _process.Kill();
        using (new PosixFile(_path, LibC.PathOnly))
            _ = umount2(_path, ForcedUnmount); // As the leash does: it only aborts the connection of a busy mount.
        await _process.WaitForExitAsync(default);
        _process.Dispose();
        _process = null;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _listener.Dispose();
        await FuseMount.ClearDeadAsync(_path);
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int umount2(string target, int flags);

    private async Task<string> CommandAsync(string command)
    {
        await _process!.StandardInput.WriteLineAsync(command);
        await _process.StandardInput.FlushAsync();
        return await _process.StandardOutput.ReadLineAsync().WaitAsync(Wait.Limit) ?? "";
    }
}
