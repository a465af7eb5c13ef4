using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <summary>The append-only files of Redis or Valkey in one directory, opened together with their manifests.</summary>
/// <remarks>
/// A rewrite replaces the manifest and then unlinks the old files. Those that are open stay readable, and the server
/// only ever appends to them.
/// </remarks>
internal sealed partial class RedisFileSet : IDisposable
{
    private const string ManifestSuffix = ".manifest";
    private const int MaxManifestBytes = 1 << 20;
    private const int MaxAttempts = 10;

    private readonly Dictionary<string, Descriptor> _files = new(StringComparer.Ordinal);
    private string? _problem;
    private bool _hasFailed;
    private bool _isAnyTaken;

    /// <summary>Returns null, without any I/O, for a directory that has no such files.</summary>
    public static RedisFileSet? Open(LinuxPath directory, List<string> names)
    {
        if (!names.Exists(IsPart))
            return null;

        var set = new RedisFileSet();
        foreach (var name in names.Where(IsManifest))
            set.Add(directory, name);
        return set;
    }

    /// <summary>Brings a listing up to date with a rewrite that has happened since.</summary>
    public List<string> Complete(LinuxPath directory, List<string> names) =>
        [
            .. names
                .Where(name => !IsPart(name) || !IsGone(directory.Child(name)))
                .Union(_files.Keys)
                .Order(Comparer<string>.Create(ByteText.Compare)),
        ];

    public Descriptor? Find(string name) => _files.GetValueOrDefault(name);

    /// <summary>Hands a file to the caller, who saves and closes it.</summary>
    public Descriptor? Take(string name)
    {
        _isAnyTaken |= _files.Remove(name, out var file);
        return file;
    }

    /// <summary>The outcome after the walk; null if the backup has none of the files.</summary>
    public DatabaseOutcome? OutcomeAt(string path) =>
        _isAnyTaken
            ? new("Redis or Valkey", path, _hasFailed ? DatabaseMethod.Failed : DatabaseMethod.FileSet)
            {
                Problem = _problem ?? _files.Keys.Select(name => $"{name} is excluded").FirstOrDefault(),
                Hint = "Retry the backup.",
            }
            : null;

    public void Dispose()
    {
        foreach (var file in _files.Values)
            file.Dispose();
    }

    private static bool IsGone(LinuxPath path)
    {
        try
        {
            _ = FileStat.Of(path);
            return false;
        }
        catch (LinuxError error)
        {
            return error.IsVanished; // The walk reports any other error.
        }
    }

    public static bool IsPart(string name) =>
        name.EndsWith(".incr.aof", StringComparison.Ordinal)
        || name.EndsWith(".base.rdb", StringComparison.Ordinal)
        || name.EndsWith(".base.aof", StringComparison.Ordinal);

    private static bool IsManifest(string name) =>
        name.EndsWith(ManifestSuffix, StringComparison.Ordinal) && !name.StartsWith("temp-", StringComparison.Ordinal);

    private static IEnumerable<string> PartsOf(Descriptor manifest)
    {
        var text = new byte[Math.Min(FileStat.Of(manifest).Size, MaxManifestBytes)];
        return from line in PartLine().Matches(Encoding.Latin1.GetString(text, 0, manifest.Read(text, 0)))
            let name = ByteText.Decode(Encoding.Latin1.GetBytes(Regex.Unescape(line.Groups["name"].Value)))
            where name is not ("." or "..") && name.IndexOfAny(['/', '\0']) < 0
            select name;
    }

    // Files of the third type, h, are about to be deleted. A name with special characters is quoted and escaped.
    [GeneratedRegex(
        """^file "?(?<name>([^"\\\n]|\\["\\nrta]|\\x[0-9a-f]{2})+)"? seq \d+ type [bi]""",
        RegexOptions.Multiline
    )]
    private static partial Regex PartLine();

    private void Add(LinuxPath directory, string manifest)
    {
        for (var attempt = 1; ; attempt++)
        {
            string[] earlier = [.. _files.Keys];
            var problem = TryOpen(directory, manifest);
            var wasReplaced = problem is not null && Find(manifest) is { } open && FileStat.Of(open).Links == 0;
            if (!wasReplaced || attempt == MaxAttempts)
            {
                _problem ??= problem;
                _hasFailed |= wasReplaced;
                return;
            }

            foreach (var name in _files.Keys.Except(earlier).ToList())
            {
                _files[name].Dispose();
                _files.Remove(name);
            }
        }
    }

    /// <returns>The problem, as a clause; null if all files are open.</returns>
    private string? TryOpen(LinuxPath directory, string manifest)
    {
        var current = manifest;
        try
        {
            foreach (var part in PartsOf(OpenFile(manifest)))
                OpenFile(current = part);
            return null;
        }
        catch (LinuxError error)
        {
            return $"{current} cannot be read ({error.Message})";
        }

        Descriptor OpenFile(string name)
        {
            var path = directory.Child(name);
            return FileStat.Of(path).Type == NodeType.File
                ? _files[name] = Find(name) ?? Descriptor.OpenToRead(path, directory: false)
                : throw new LinuxError(LinuxError.NotSupported, "open", "not a regular file");
        }
    }
}
