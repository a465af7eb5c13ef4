namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>Takes snapshots of several volumes that show one instant.</summary>
/// <remarks>
/// The instant is that of the last snapshot. Its volume is not frozen then, but every other is, in the state of its own
/// snapshot. A logical volume is frozen before its snapshot. A frozen btrfs cannot take one, so it is frozen right
/// after, and its snapshot counts only if nothing was written in between. An application that also writes to the other
/// volumes soon blocks on them, which makes that likely.
/// </remarks>
internal sealed class FrozenSnapshots(IDiskFreezer freezer, Action<string> tell, TimeProvider time)
{
    private const int Freezes = 3;
    private const int TriesPerFreeze = 4;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets whether <c>lvcreate</c>, which freezes the origin itself, accepts one that is already frozen.</summary>
    private static bool NestsFreezes => Environment.OSVersion.Version >= new Version(6, 8);

    /// <summary>Returns why these volumes can never be of one instant; null if they can.</summary>
    public string? FindObstacle(IReadOnlyList<SnapshotOrigin> origins) =>
        origins.Any(origin => origin.FindIn(freezer.MountPoints) is null)
            ? "the paths are on several volumes, and only the disks of one role can be frozen together"
        : origins.Count(origin => !CanBeFrozen(origin)) > 1
            ? "snapshots of several logical volumes under one freeze need Linux 6.8 or later"
        : null;

    /// <exception cref="HoldfastException"><c>freeze.failed</c> or <c>tool.*</c>. No snapshot is left.</exception>
    public async Task<Dictionary<SnapshotOrigin, VolumeSnapshot>> TakeAsync(
        IReadOnlyList<SnapshotOrigin> origins,
        CancellationToken cancellationToken
    )
    {
        // A busy btrfs succeeds only as the last, so each takes its turn there.
        var candidates =
            origins.Where(origin => !CanBeFrozen(origin)).ToList() is [_] only ? only
            : origins.Where(origin => origin.IsBtrfs).ToList() is [_, ..] btrfs ? btrfs
            : origins.ToList();
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                return await TakeUnderFreezeAsync(origins, candidates[attempt % candidates.Count], cancellationToken);
            }
            catch (HoldfastException error)
                when (error.Code == "freeze.failed" && attempt + 1 < Math.Max(Freezes, candidates.Count))
            {
                tell($"repeating the freeze: {error.Message}");
                await Task.Delay(Pause, time, cancellationToken); // Blocked writers catch up.
            }
        }
    }

    /// <summary>
    /// Takes a snapshot without a freeze. On a kernel that does not nest freezes, <c>lvcreate</c> fails during one and
    /// leaves a half-made volume, so other backups and rehearsals are kept out meanwhile.
    /// </summary>
    public async Task<VolumeSnapshot> TakeAloneAsync(SnapshotOrigin origin, CancellationToken cancellationToken)
    {
        if (CanBeFrozen(origin) || origin.FindIn(freezer.MountPoints) is null)
            return await origin.TakeAsync(cancellationToken);
        await freezer.BeginAsync([], cancellationToken);
        try
        {
            return await origin.TakeAsync(cancellationToken);
        }
        finally
        {
            await ThawAsync(CancellationToken.None);
        }
    }

    private static bool CanBeFrozen(SnapshotOrigin origin) => !origin.IsFrozenByLvm || NestsFreezes;

    private async Task<Dictionary<SnapshotOrigin, VolumeSnapshot>> TakeUnderFreezeAsync(
        IReadOnlyList<SnapshotOrigin> origins,
        SnapshotOrigin last,
        CancellationToken cancellationToken
    )
    {
        var others = origins.Where(origin => origin != last).ToList();
        var btrfs = others.FindAll(origin => origin.IsBtrfs);
        Dictionary<SnapshotOrigin, VolumeSnapshot> taken = [];
        List<VolumeSnapshot> disposable = [];
        foreach (var origin in origins)
            origin.Flush();
        try
        {
            await freezer.BeginAsync(AllBut(btrfs.FirstOrDefault(last)), cancellationToken);
            foreach (var origin in btrfs)
                await TakeAndFreezeAsync(origin);
            await freezer.ChangeAsync(AllBut(last), cancellationToken);
            foreach (var origin in others.Except(btrfs).Append(last))
                disposable.Add(taken[origin] = await origin.TakeAsync(cancellationToken));

            // Only a freeze that lasted until now proves anything.
            await freezer.ChangeAsync([], cancellationToken);
            disposable.RemoveAll(taken.ContainsValue);
            return taken;
        }
        catch (HoldfastException)
        {
            await ThawAsync(cancellationToken);
            throw;
        }
        finally
        {
            foreach (var snapshot in disposable)
                await snapshot.DisposeAsync();
        }

        List<string> AllBut(SnapshotOrigin? thawed) =>
            [.. origins.Where(origin => origin != thawed).Select(origin => origin.FindIn(freezer.MountPoints)!)];

        async Task TakeAndFreezeAsync(SnapshotOrigin origin)
        {
            for (var tries = 0; tries < TriesPerFreeze; tries++)
            {
                await freezer.ChangeAsync(AllBut(origin), cancellationToken);
                disposable.Add(taken[origin] = await origin.TakeAsync(cancellationToken));
                await freezer.ChangeAsync(AllBut(null), cancellationToken);
                if (BtrfsGenerations.IsUnchangedSince(origin.Path, taken[origin].Path))
                    return;
            }

            throw new HoldfastException(
                ErrorKind.Unavailable,
                "freeze.failed",
                $"{origin.Path} kept changing while the other disks were frozen."
            );
        }
    }

    private async Task ThawAsync(CancellationToken cancellationToken)
    {
        try
        {
            await freezer.ChangeAsync([], cancellationToken);
        }
        catch (HoldfastException)
        {
            // It has already ended, and the caller has the first error.
        }
    }
}
