using Holdfast.Blocks.State;
using Holdfast.Linux.Files;

namespace Holdfast.Blocks.VirtualMachines;

/// <summary>An empty file that exists from a guest's start until it powers itself off, so it outlasts a power cut.</summary>
public sealed class UncleanShutdownMarker(string stateDirectory)
{
    private readonly string _path = Path.Join(stateDirectory, StateDirectory.DataName, "guest-running");

    public bool IsSet => File.Exists(_path);

    public void Set() => DurableFile.Write(_path, [], UnixFileMode.UserRead | UnixFileMode.UserWrite);

    public void Clear() => File.Delete(_path);
}
