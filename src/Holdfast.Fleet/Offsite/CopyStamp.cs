using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Machines;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Offsite;

/// <summary>Records an arrival in its off-site copy: the time, and the tag <c>hf:fleet=MACHINE/STATE/JOB</c>.</summary>
internal static class CopyStamp
{
    private const string Prefix = "hf:fleet=";

    /// <summary>Also removes the machine's reserved tags, and marks a backup that is incomplete or suspect.</summary>
    public static Snapshot Apply(Snapshot snapshot, Arrival arrival, string machineId) =>
        snapshot with
        {
            Time = arrival.Time,
            Original = BlobId.TryParse(arrival.Original ?? "", out var original) ? original : null,
            Facts = snapshot.Facts with
            {
                IsIncomplete =
                    snapshot.Facts.IsIncomplete || arrival.State is FleetRunState.Incomplete or FleetRunState.Failed,
                Suspicion = arrival.Suspicion ?? snapshot.Facts.Suspicion,
            },
            Tags = [.. Remove(snapshot).Tags, $"{OwnerOf(machineId)}/{arrival.State}/{arrival.Run?.Job}"],
        };

    public static Snapshot Remove(Snapshot copy) =>
        copy with
        {
            Tags = [.. copy.Tags.Where(tag => !ReservedTags.IsReserved(tag))],
        };

    /// <returns>Null unless it is a copy of this machine, rather than of an earlier one of its name.</returns>
    public static Arrival? Read(Snapshot copy, string machineId)
    {
        foreach (var tag in copy.Tags)
        {
            if (tag.Split('/', 3) is not [var owner, var outcome, var job] || owner != OwnerOf(machineId))
                continue;
            var run = job.Length == 0 ? null : new OpenRun("", job, copy.Time, IsManual: false);
            return new(copy.LastingId, copy.Time, run, Enum.TryParse(outcome, out FleetRunState state) ? state : null);
        }

        return null;
    }

    /// <summary>Lists the machine's snapshots that have a readable copy.</summary>
    public static async Task<List<Arrival>> ListAsync(VaultRepository offsite, string machineId, CancellationToken stop)
    {
        var copies = await SnapshotFiles.ListAsync(offsite, (_, _) => { }, stop);
        return [.. copies.Select(copy => Read(copy, machineId)).OfType<Arrival>().DistinctBy(stamp => stamp.Id)];
    }

    private static string OwnerOf(string machineId) => Prefix + machineId[..12];
}
