using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;
using Holdfast.Fleet.Protocol;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Fleet.Browsing;

/// <summary>Reads a machine's snapshots. It takes no lock in the vault, so a forged one cannot keep it out.</summary>
internal sealed class SnapshotBrowser(VaultOpener vaults)
{
    private const int MaxFiles = 10_000;
    private const int MaxPaths = 20;
    private const int MaxNameLength = 1024;

    /// <summary>restic stores <c>C:\Users</c> as <c>/C/Users</c>, and a UNC volume as one name.</summary>
    public static string DisplayPath(string path, string? os)
    {
        var names = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        return os != "windows" ? "/" + string.Join('/', names)
            : names is [[var drive], .. var rest] && char.IsAsciiLetter(drive) ? $@"{drive}:\{string.Join('\\', rest)}"
            : names.Length == 0 ? @"\"
            : string.Join('\\', names);
    }

    /// <summary>The full ID for a prefix, or for <c>latest</c>.</summary>
    public async Task<string> ResolveAsync(
        Machine machine,
        string snapshot,
        SnapshotUse use,
        CancellationToken token
    ) =>
        snapshot == "latest"
            ? await LatestArrival.FindAsync(vaults, machine, use, _ => { }, token)
            : Resolve(machine, snapshot);

    /// <summary>The full ID for a prefix.</summary>
    public string Resolve(Machine machine, string snapshot)
    {
        var matches = vaults
            .ReconcileArrivals(machine)
            .Where(one => one.Id.StartsWith(snapshot, StringComparison.Ordinal));
        return matches.ToList() is [var match] && snapshot.Length >= 4
            ? match.Id
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "snapshot.not-found",
                $"'{snapshot}' does not identify one snapshot of machine {machine.Name}.",
                "List the machine's snapshots."
            );
    }

    /// <summary>The run during which a snapshot arrived, which tells its kind.</summary>
    public static OpenRun? RunOf(Machine machine, string id) => machine.ReadArrivals().Find(one => one.Id == id)?.Run;

    public async Task<FleetSnapshotList> ListSnapshotsAsync(
        Machine machine,
        HashSet<string> expired,
        IReadOnlyList<ScheduledJob> jobs,
        CancellationToken cancellationToken
    )
    {
        using var use = machine.Vault.Enter();
        await using var vault = await vaults.OpenAsync(machine, cancellationToken);
        List<FleetSnapshot> listed = [];
        foreach (var arrival in vaults.ReconcileArrivals(machine).Reverse())
        {
            var job = arrival.State is null ? null : arrival.Run?.Job;
            var entry = new FleetSnapshot(arrival.Id, arrival.Time, arrival.Time, [], job, arrival.State)
            {
                Damaged = arrival.IsDamaged,
                Suspect = SuspectArrivals.IsSuspect(machine.Record, arrival),
                Expired = expired.Contains(arrival.Id),
                UndoSeconds = ArrivalRetention.UndoPeriodOf(arrival, jobs).TotalSeconds,
                Unmanaged = ArrivalRetention.IsUnmanaged(arrival, jobs),
            };
            try
            {
                var snapshot = await SnapshotFiles.LoadAsync(vault, arrival.Id, cancellationToken);
                var paths = snapshot.Paths.Take(MaxPaths).Select(Show);
                listed.Add(
                    entry with
                    {
                        ClaimedTime = snapshot.Time,
                        Paths = [.. paths],
                        AddedBytes = snapshot.Summary?.DataAddedPacked,
                    }
                );
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                listed.Add(entry with { State = FleetRunState.Failed });
            }
        }

        return new(listed);
    }

    public async Task<FleetFileList> ListFilesAsync(
        Machine machine,
        string snapshot,
        string path,
        CancellationToken cancellationToken
    )
    {
        using var use = machine.Vault.Enter();
        await using var vault = await vaults.OpenAsync(machine, cancellationToken);
        var id = await ResolveAsync(machine, snapshot, new() { IsInspection = true }, cancellationToken);
        var node = await FindAsync(vault, id, path, cancellationToken);
        if (node is not { Type: NodeType.Directory, Subtree: { } subtree })
            throw FleetErrors.Invalid($"path: {Show(path)} is not a directory.");

        var nodes = (await Tree.LoadAsync(vault, subtree, cancellationToken)).Nodes;
        var parent = DisplayPath(path, null).TrimEnd('/');
        var files = nodes
            .Take(MaxFiles)
            .Where(child => child.Name.Length <= MaxNameLength)
            .Select(child => new FleetFile(
                Show(ByteText.ToPrintable(child.Name)),
                $"{parent}/{ByteText.ToPrintable(child.Name)}",
                child.Type.ToText(),
                child.Type == NodeType.File ? (long)Math.Min(child.Size, long.MaxValue) : null,
                (child.ModifiedAt with { OffsetMinutes = 0 }).ToDateTimeOffset()
            ))
            .ToList();
        return new(Show(DisplayPath(path, machine.Claims?.Os)), files, files.Count < nodes.Count);
    }

    public async Task DownloadAsync(
        Machine machine,
        string snapshot,
        string path,
        Func<Stream> begin,
        CancellationToken cancellationToken
    )
    {
        using var use = machine.Vault.Enter();
        await using var vault = await vaults.OpenAsync(machine, cancellationToken);
        var id = await ResolveAsync(machine, snapshot, new() { Entry = path }, cancellationToken);
        if (RunOf(machine, id)?.Kind == "image")
            throw FleetErrors.Invalid("An image cannot be downloaded. Restore it on the machine or its replacement.");
        var node = await FindAsync(vault, id, path, cancellationToken);
        if (node is { Type: NodeType.Directory, Subtree: { } subtree })
            await ZipExport.WriteAsync(vault, subtree, begin(), cancellationToken);
        else if (node is { Type: NodeType.File, Content: not null })
            await TreeDump.WriteFileAsync(vault, node, begin(), cancellationToken);
        else
            throw FleetErrors.Invalid($"path: {Show(path)} is not a readable file or directory.");
    }

    private static string Show(string name) => UntrustedText.Line(name, MaxNameLength);

    private static async Task<Node> FindAsync(VaultRepository vault, string id, string path, CancellationToken stop)
    {
        BlobId root = (await SnapshotFiles.LoadAsync(vault, id, stop)).Tree;

        // A forged index entry does no harm here: each blob is verified, and its other entries are tried.
        await vault.LoadIndexAsync((_, _) => { }, stop);
        return await TreePath.FindAsync(vault, root, path, stop)
            ?? new Node
            {
                Name = "",
                Type = NodeType.Directory,
                Subtree = root,
            };
    }
}
