using System.Security.Cryptography;
using System.Text;
using Holdfast.Linux.Files;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;

namespace Holdfast.Sync.Tests.Support;

/// <summary>A real directory that takes part in a sync.</summary>
internal sealed class TestTree(string name, string root, string cache)
{
    public string Name => name;

    public string Root => root;

    public IReadOnlyList<string> Excludes { get; set; } = [];

    public EndpointMembership? Membership { get; set; }

    /// <summary>Gets or sets whether connecting fails, as during a partition.</summary>
    public bool IsOffline { get; set; }

    /// <summary>Gets or sets what stands between the session and each new connection.</summary>
    public Func<ISyncEndpoint, ISyncEndpoint> Wrap { get; set; } = endpoint => endpoint;

    public SessionEndpoint Endpoint =>
        new(name, _ =>
            IsOffline ? throw SyncErrors.RootUnavailable(name, "it is offline") : Task.FromResult(Wrap(Connect()))
        )
        {
            Membership = Membership is { Id: [_, ..] id } ? id : null,
        };

    /// <summary>Gets the full path of something in the tree.</summary>
    public string this[string path] => Path.Combine(root, path);

    public LocalEndpoint Connect() =>
        new(
            new EndpointOptions
            {
                Root = root,
                Excludes = Excludes,
                Membership = Membership,
                CacheDirectory = cache,
            }
        );

    public void Write(string path, string text) => Write(path, Encoding.UTF8.GetBytes(text));

    /// <summary>
    /// Returns once the file is closed. A process that another test starts meanwhile inherits the descriptor until its
    /// exec, and the sync leaves a file alone while it is open for writing.
    /// </summary>
    public void Write(string path, byte[] bytes)
    {
        var file = Prepare(path);
        var wasOpen = HasWriters(file);
        File.WriteAllBytes(file, bytes);
        if (!wasOpen)
            SpinWait.SpinUntil(() => !HasWriters(file), TimeSpan.FromSeconds(10));
    }

    /// <summary>Writes the files <c>prefix0</c> and following. Each has the text and its own number.</summary>
    public void WriteMany(string prefix, int count, string text)
    {
        for (var i = 0; i < count; i++)
            Write($"{prefix}{i}", $"{text} {i}");
    }

    /// <summary>Counts the files in the top directory that start with a text.</summary>
    public int Count(string text) =>
        Directory.GetFiles(root).Count(file => File.ReadAllText(file).StartsWith(text, StringComparison.Ordinal));

    /// <summary>Writes incompressible bytes that depend only on the seed.</summary>
    public void WriteRandom(string path, int length, int seed)
    {
        var bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        Write(path, bytes);
    }

    /// <summary>A file's text, or null if there is none.</summary>
    public string? Read(string path)
    {
        try
        {
            return File.ReadAllText(this[path]);
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public void Delete(string path)
    {
        if (Directory.Exists(this[path]))
            Directory.Delete(this[path], recursive: true);
        else
            File.Delete(this[path]);
    }

    public void Move(string from, string to) => Directory.Move(this[from], Prepare(to));

    /// <summary>One sorted line for everything but Holdfast's own files: its path and its content's digest.</summary>
    public List<string> List() => [.. List("").Order(StringComparer.Ordinal)];

    private IEnumerable<string> List(string directory)
    {
        foreach (
            var item in new DirectoryInfo(this[directory])
                .EnumerateFileSystemInfos()
                .Where(item => item.Name != ".holdfast")
        )
        {
            var path = Path.Combine(directory, item.Name);
            if (item.LinkTarget is { } target)
            {
                yield return $"{path} -> {target}";
            }
            else if (item is DirectoryInfo)
            {
                yield return $"{path}/";
                foreach (var line in List(path))
                    yield return line;
            }
            else
            {
                yield return $"{path} {Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(item.FullName)))[..12]}";
            }
        }
    }

    private string Prepare(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[path])!);
        return this[path];
    }

    private static bool HasWriters(string file)
    {
        try
        {
            using var probe = Descriptor.OpenToRead(LinuxPath.Of(file), directory: false);
            return FileLease.HasWriters(probe.Number);
        }
        catch (LinuxError)
        {
            return false;
        }
    }
}
