using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Copying;

/// <summary>A snapshot in the vault that it was copied to: the same but for its parent, which may not be there.</summary>
internal static class CopiedSnapshot
{
    private const int NamedCopies = 4;

    /// <summary>The files that a copy can be. Their names identify the snapshot if the content is damaged.</summary>
    public static IEnumerable<PreparedFile> FilesOf(VaultRepository target, Snapshot snapshot)
    {
        var json = SnapshotJson.Write(Of(snapshot));
        return Enumerable.Range(0, NamedCopies)
            .Select(number => target.PrepareNamed(VaultFileKind.Snapshot, json, $"holdfast copy 1/{number}"));
    }

    /// <summary>Writes a copy under a free name, because a file that exists may be damaged.</summary>
    public static async Task<Snapshot> SaveAsync(VaultRepository target, Snapshot snapshot, CancellationToken token)
    {
        foreach (var copy in FilesOf(target, snapshot))
        {
            if (await target.Backend.LengthAsync(copy.File, token) is not null) continue;
            await target.SaveAsync(copy, token);
            return Of(snapshot) with { Id = copy.File.Name };
        }

        return await SnapshotFiles.SaveAsync(target, Of(snapshot), token);
    }

    public static Snapshot Of(Snapshot snapshot) =>
        snapshot with { Id = "", Parent = null, Original = snapshot.Original ?? (BlobId.TryParse(snapshot.Id, out var id) ? id : null) };

    /// <summary>Whether one is the other's copy as it is now: a change of tags makes another copy, as in restic.</summary>
    public static bool IsCopy(Snapshot snapshot, Snapshot copy) =>
        snapshot.LastingId == copy.LastingId && snapshot.Time == copy.Time && snapshot.Tree == copy.Tree && snapshot.Hostname == copy.Hostname
        && snapshot.Username == copy.Username && snapshot.Uid == copy.Uid && snapshot.Gid == copy.Gid && snapshot.Facts == copy.Facts
        && snapshot.Paths.ToHashSet().SetEquals(copy.Paths) && snapshot.Tags.ToHashSet().SetEquals(copy.Tags) && snapshot.Excludes.SequenceEqual(copy.Excludes);
}
