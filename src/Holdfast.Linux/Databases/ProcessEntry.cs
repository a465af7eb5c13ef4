using System.Globalization;
using Holdfast.Linux.Mounts;

namespace Holdfast.Linux.Databases;

/// <summary>A process's directory in procfs (proc(5)). Each member reads it, and throws if it is gone.</summary>
internal sealed record ProcessEntry(string Proc, string Id)
{
    public int Pid => int.Parse(Id, CultureInfo.InvariantCulture);

    public string Name => Read("comm").TrimEnd();

    public string[] Arguments => Read("cmdline").Split('\0');

    public IReadOnlyList<MountedFileSystem> Mounts => MountTable.Parse(Read("mountinfo"));

    // The name in "pid (name) state ppid" may contain spaces and parentheses.
    public ProcessEntry? Parent =>
        Read("stat").Split(')')[^1].Split(' ') is [_, _, not "0" and var parent, ..] ? new(Proc, parent) : null;

    public static IEnumerable<ProcessEntry> All(string proc) =>
        Directory
            .EnumerateDirectories(proc)
            .Select(path => new ProcessEntry(proc, Path.GetFileName(path)))
            .Where(process => process.Id.All(char.IsAsciiDigit));

    public string PathOf(string name) => Path.Join(Proc, Id, name);

    public string Read(string name) => File.ReadAllText(PathOf(name));

    public string? Link(string name) => new FileInfo(PathOf(name)).LinkTarget;
}
