using System.Diagnostics;
using Xunit;

namespace Holdfast.Testing;

/// <summary>
/// A private mount namespace, for one test or as a class fixture. Needs root. Namespaces that parallel tests create do
/// not inherit its mounts, so they cannot keep its file systems alive. Its mounts end with its last process.
/// </summary>
/// <remarks>
/// A namespace belongs to a thread, and a test changes threads at every await. So a helper process holds this one:
/// programs run in it through <see cref="Command"/>, and the test reaches its files through <see cref="Resolve"/>.
/// </remarks>
public sealed class MountNamespace : IDisposable
{
    private readonly TestProcess _holder;

    public MountNamespace()
    {
        // The holder also ends when the test host dies, which closes its input.
        string[] arguments = ["--mount", "--propagation", "private", "sh", "-c", "cd /; echo ready; exec cat"];
        _holder = TestProcess.Start(new ProcessStartInfo("unshare", arguments) { RedirectStandardInput = true });
        try
        {
            Wait.Until(() => _holder.Output.Length > 0 || _holder.HasExited, "a mount namespace");
            if (_holder.HasExited)
                Assert.Fail($"unshare failed: {_holder.WaitForExit().Errors}");
            DetachMountsOfOtherTests();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Describes a command that runs in the namespace, starting in its root directory.</summary>
    public ProcessStartInfo Command(string program, params string[] arguments) =>
        new("nsenter", [$"--target={_holder.Id}", "--mount", "--", program, .. arguments]);

    /// <summary>Returns the path by which this process reaches an absolute path of the namespace.</summary>
    public string Resolve(string path) => $"/proc/{_holder.Id}/root{path}";

    public void Dispose() => _holder.Dispose();

    /// <summary>Drops the inherited mounts in temporary directories, which this namespace would keep alive.</summary>
    private void DetachMountsOfOtherTests()
    {
        var temporary = NativeMethods.RealPath(Path.GetTempPath());
        var inherited = MountPoints.Under(temporary, _holder.Id).FindAll(path => path != temporary);

        // It fails for a mount point that its test has deleted meanwhile, which detaches the mount as well.
        if (inherited.Count > 0)
            TestProcess.Run(Command("umount", ["--lazy", "--no-canonicalize", "--internal-only", .. inherited]));
    }
}
