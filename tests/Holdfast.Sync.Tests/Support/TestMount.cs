namespace Holdfast.Sync.Tests.Support;

/// <summary>A small tmpfs that stands for a disk. Needs root.</summary>
internal sealed class TestMount : IDisposable
{
    private readonly string _directory;
    private bool _isMounted = true;

    public TestMount(string directory, string size = "16m", string type = "tmpfs")
    {
        _directory = directory;
        Run("mount", "-t", type, "-o", $"size={size}", "holdfast-test", directory);
    }

    public static void Run(string program, params string[] arguments) =>
        TestProcess.Run(program, arguments).Succeeded();

    /// <summary>Detaches it, even while it is in use.</summary>
    public void Unmount()
    {
        if (_isMounted)
            Run("umount", "--lazy", _directory);
        _isMounted = false;
    }

    public void Dispose() => Unmount();
}
