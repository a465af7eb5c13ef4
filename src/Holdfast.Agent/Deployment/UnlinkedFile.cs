using System.Text;

namespace Holdfast.Agent.Deployment;

/// <summary>A private file for ssh that has no name, so that not even a crash leaves it behind.</summary>
internal sealed class UnlinkedFile : IDisposable
{
    private readonly FileStream _file;

    public UnlinkedFile(string directory, string content)
    {
        var name = System.IO.Path.Combine(directory, $"holdfast-{Guid.NewGuid():n}");
        _file = new FileStream(
            name,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.ReadWrite,
                Share = FileShare.ReadWrite,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            }
        );
        File.Delete(name);
        _file.Write(Encoding.UTF8.GetBytes(content));
        _file.Flush();
    }

    public string Path => $"/proc/{Environment.ProcessId}/fd/{_file.SafeFileHandle.DangerousGetHandle()}";

    public void Dispose() => _file.Dispose();
}
