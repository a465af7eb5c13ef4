using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Agent.Local;

/// <summary>
/// Where a development node that runs as root keeps the pipes of its workers. Its run directory also holds its state,
/// and may be under /root, so a worker that runs as nobody cannot reach it.
/// </summary>
public sealed class DevWorkerDirectory : IDisposable
{
    private const UnixFileMode Searchable = (UnixFileMode)0b111_001_001;

    private readonly string _path;

    private DevWorkerDirectory(string path) => _path = path;

    /// <summary>Creates it; null without root or without a writable /run.</summary>
    public static DevWorkerDirectory? TryCreate(string runDirectory)
    {
        if (!Environment.IsPrivilegedProcess)
            return null;
        try
        {
            var path = Directory.CreateDirectory(PathOf(runDirectory)).FullName;
            File.SetUnixFileMode(path, Searchable);
            return new(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The directory for the pipes of an agent's workers.</summary>
    internal static string Of(AgentOptions options) =>
        options.Development
        && Environment.IsPrivilegedProcess
        && PathOf(options.RunDirectory) is var path
        && Directory.Exists(path)
            ? path
            : options.RunDirectory;

    public void Dispose()
    {
        if (Directory.Exists(_path))
            Directory.Delete(_path, recursive: true);
    }

    private static string PathOf(string runDirectory) =>
        "/run/holdfast-dev-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(runDirectory)), 0, 8);
}
