using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Versions;

namespace Holdfast.Sync.Endpoints;

/// <summary>Takes the files that a batch replaces or removes out of their places.</summary>
internal sealed class Displacer(Replica replica, FileIndex index, Stager stager) : IDisposable
{
    private readonly Dictionary<SyncPath, Descriptor> _buckets = [];

    /// <summary>Gets the conflict copies and rescued edits, which the index must record as local changes.</summary>
    public List<SyncPath> Copies { get; } = [];

    /// <summary>Makes a file a conflict copy or a kept version, or else discards it. False if it changed.</summary>
    public bool MoveAside(
        BatchItem item,
        IndexRow current,
        Location target,
        VersionSlot? slot,
        SyncPath? conflict = null,
        Location? replacement = null
    )
    {
        var volume = index.VolumeOf(current.Path);
        var aside =
            conflict is { } name ? new Location(target.Directory, name.Name)
            : slot is { } kept ? new(BucketOf(volume, kept.Bucket), kept.FileName)
            : stager.AreaOf(volume).NewTemporary();
        using var replacer = new FileReplacer(current.Path, target, current.Stat, aside)
        {
            IsConflict = conflict is not null,
        };
        try
        {
            var isMoved = replacement is { } source
                ? replacer.Replace(source, isPrivate: item.Staged is not null)
                : replacer.Remove();
            if (!isMoved)
                return false;
        }
        finally
        {
            if (replacer.Rescued is { } rescued)
                NoteRescue(item, rescued);
        }

        if (conflict is null && slot is null)
            aside.Discard();
        else if (conflict is null)
            replica.Quota.Add(volume, current.Entry.Size);
        return true;
    }

    public void NoteRescue(BatchItem item, SyncPath rescued)
    {
        item.Rescued = rescued;
        Copies.Add(rescued);
    }

    public SyncProblem? Keep(BatchItem item, IndexRow? displaced) =>
        displaced is not null && _buckets.TryGetValue(item.Volume, out var bucket) && item.Slot is not null
            ? replica.Keeper.Account(displaced.Entry, item.Entry, bucket)
            : null;

    public void Dispose()
    {
        foreach (var bucket in _buckets.Values)
            bucket.Dispose();
    }

    private Descriptor BucketOf(SyncPath volume, string bucket) =>
        _buckets.TryGetValue(volume, out var open)
            ? open
            : _buckets[volume] = replica.Keeper.OpenBucket(volume, bucket);
}
