using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Saves a server's configuration files and their includes as <c>/config/ORIGINAL/PATH</c>.</summary>
internal sealed class ConfigBackup(DatabaseSite site, IBlobSink sink, Node like, DateTimeOffset now)
{
    /// <summary>The directory in the snapshot.</summary>
    public const string Folder = "config";

    /// <summary>The fact with the paths of postgresql.conf, pg_hba.conf and pg_ident.conf, in that order.</summary>
    public const string Fact = "config-file";

    // A directory has no content.
    private readonly Dictionary<string, byte[]?> _entries = [];

    public async Task<Node> SaveAsync(
        IReadOnlyList<string> files,
        List<string> warnings,
        CancellationToken cancellationToken
    )
    {
        var includes = new ConfigIncludes(
            path => ReadAsync(path, cancellationToken),
            path => Task.FromResult(List(path))
        );
        foreach (var (index, file) in files.Index())
            await includes.MergeAsync(file, hasNameLists: index > 0);
        warnings.AddRange(
            includes.Missing.Select(path => $"The configuration in '{path}' cannot be read and is not backed up.")
        );
        return await SaveAsync(Folder, "", cancellationToken);
    }

    private async Task<byte[]?> ReadAsync(string path, CancellationToken cancellationToken) =>
        site.TryHostPath(path) is { } onHost
        && BytePaths.Resolve(onHost) is { } file
        && File.Exists(file)
        && DataLinks.MayFollow(file, site.Owner)
            ? _entries[path] = await File.ReadAllBytesAsync(file, cancellationToken)
            : null;

    private string[]? List(string directory)
    {
        if (site.TryHostPath(directory) is not { } onHost || !Directory.Exists(onHost))
            return null;
        _entries[directory.TrimEnd('/')] = null;
        return [.. Directory.EnumerateFiles(onHost).Select(path => Path.GetFileName(path))];
    }

    private async Task<Node> SaveAsync(string name, string path, CancellationToken cancellationToken)
    {
        if (_entries.GetValueOrDefault(path) is { } content)
            return await TreeEditor.FileAsync(sink, like, name, content, now, cancellationToken);

        var children = _entries
            .Keys.Where(entry => entry.StartsWith(path + "/", StringComparison.Ordinal))
            .Select(entry => entry[(path.Length + 1)..].Split('/')[0])
            .Distinct()
            .Order(Comparer<string>.Create(ByteText.Compare));
        List<Node> nodes = [];
        foreach (var child in children)
            nodes.Add(await SaveAsync(child, $"{path}/{child}", cancellationToken));
        return TreeEditor.Folder(like, name, (await new Tree([.. nodes]).SaveAsync(sink, cancellationToken)).Id, now);
    }
}
