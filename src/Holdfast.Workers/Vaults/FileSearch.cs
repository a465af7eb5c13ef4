using System.IO.Enumeration;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Contracts.Vaults;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Vaults;

/// <summary>Reads one page of a search by name, from the newest snapshot back (ADR 158).</summary>
internal sealed class FileSearch(IBlobSource source, string text, TimeProvider time)
{
    public const int MaxFiles = 200;
    public const int MaxVersions = 2000;

    // The first page is short, so that recent files appear at once. Each page reads one snapshot in full, so the later
    // ones are long.
    private static readonly TimeSpan FirstPageTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan PageTime = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(string Host, string Path), List<FileVersion>> _files = [];
    private readonly HashSet<(string Host, string Path, BlobId Tree)> _visited = [];
    private int _versions;
    private int _unreadable;
    private bool _truncated;

    /// <param name="snapshots">The oldest first.</param>
    public async Task<FileSearchPage> RunAsync(
        IReadOnlyList<Snapshot> snapshots,
        DateTimeOffset? until,
        CancellationToken stop
    )
    {
        var (started, budget) = (time.GetTimestamp(), until is null ? FirstPageTime : PageTime);
        var filter = SnapshotSelection.Any(time);
        DateTimeOffset? previous = null;
        foreach (var snapshot in (until is { } end ? snapshots.NotAfter(end) : snapshots).NewestFirst())
        {
            // The cursor is a time, so a page cannot end between two snapshots of the same time.
            if (snapshot.Time < previous && (_versions >= MaxVersions || time.GetElapsedTime(started) >= budget))
                return ToPage(snapshot.Time.ToUniversalTime());
            previous = snapshot.Time;
            if (filter.Matches(snapshot) && DatabaseFacts.Of(snapshot) is null)
                await SearchAsync(snapshot, stop);
        }

        return ToPage(next: null);
    }

    private static string ContentIdOf(Node node)
    {
        var content = $"{node.Type} {node.Subtree} {string.Join(',', node.Content ?? [])} {node.LinkTarget}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)), 0, 16);
    }

    private async Task SearchAsync(Snapshot snapshot, CancellationToken stop)
    {
        Queue<(string Path, BlobId Tree)> pending = new([("", snapshot.Tree)]);
        while (pending.TryDequeue(out var directory))
        {
            // A directory that is the same in a newer snapshot has no other versions.
            if (!_visited.Add((snapshot.Hostname, directory.Path, directory.Tree)))
                continue;
            foreach (var node in await ReadAsync(directory.Tree, stop))
            {
                var path = $"{directory.Path}/{node.Name}";
                if (!node.IsUnreadable && Matches(ByteText.ToPrintable(text.Contains('/') ? path : node.Name)))
                    Add(snapshot, new(path, node));
                if (node.Subtree is { } subtree)
                    pending.Enqueue((path, subtree));
            }
        }
    }

    private async Task<IReadOnlyList<Node>> ReadAsync(BlobId tree, CancellationToken stop)
    {
        try
        {
            return (await Tree.LoadAsync(source, tree, stop)).Nodes;
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            _unreadable++;
            return [];
        }
    }

    private bool Matches(string name) =>
        name.Contains(text, StringComparison.OrdinalIgnoreCase) || FileSystemName.MatchesSimpleExpression(text, name);

    private void Add(Snapshot snapshot, FoundNode found)
    {
        var line = found.ToLine(snapshot);
        if (!_files.TryGetValue((snapshot.Hostname, line.Path), out var versions))
        {
            _truncated |= _files.Count == MaxFiles;
            if (_truncated)
                return;
            _files[(snapshot.Hostname, line.Path)] = versions = [];
        }

        var id = ContentIdOf(found.Node);
        if (versions.Exists(version => version.Id == id))
            return;
        versions.Add(
            new(
                id,
                line.Type,
                line.Size,
                line.ModifiedAt,
                snapshot.Id,
                snapshot.Time,
                line.Consistency!,
                snapshot.Facts.Node
            )
        );
        _versions++;
    }

    private FileSearchPage ToPage(DateTimeOffset? next) =>
        new(
            [.. _files.Select(file => new FileMatch(file.Key.Host, file.Key.Path, file.Value))],
            next,
            _truncated,
            _unreadable
        );
}
