namespace Holdfast.Sync.Reconciling;

/// <summary>What a change takes away from its target.</summary>
internal enum Loss : byte
{
    None,

    /// <summary>A directory is removed. It is held with the files, but not counted.</summary>
    Directory,

    Deleted,
    Emptied,
    Overwritten,

    /// <summary>A file is overwritten with an earlier version.</summary>
    Reverted,
}

/// <summary>Numbers of files that one endpoint loses.</summary>
internal readonly record struct Losses(long Deleted, long Emptied, long Overwritten)
{
    /// <summary>Gets numbers beyond every limit. With them as the recent losses, any further loss is held.</summary>
    public static Losses OverLimit => new(int.MaxValue, 0, int.MaxValue);

    /// <summary>Gets how many of the overwritten files return to earlier versions.</summary>
    public long Reverted { get; init; }

    public long Total => Deleted + Emptied + Overwritten;

    public Losses Add(Loss loss) =>
        loss switch
        {
            Loss.Deleted => this with { Deleted = Deleted + 1 },
            Loss.Emptied => this with { Emptied = Emptied + 1 },
            Loss.Overwritten => this with { Overwritten = Overwritten + 1 },
            Loss.Reverted => this with { Overwritten = Overwritten + 1, Reverted = Reverted + 1 },
            _ => this,
        };
}

/// <summary>Decides whether a plan needs confirmation.</summary>
internal static class Brake
{
    // Below these numbers, a percentage would fire on everyday work in a small tree.
    private const int MinDeletionsOfAll = 3;
    private const int MinDeletions = 10;
    private const int MinOverwrites = 100;

    // A restore also deletes the files that are newer than its backup, so those count once a few files go back.
    private const int MinRollback = 10;
    private const int MinReverted = 3;

    /// <summary>Whether a source that was rebuilt lacks so much that it may be another folder. No minimum applies.</summary>
    public static bool DistrustsNewSource(BrakeOptions options, Losses planned, long targetFiles) =>
        planned.Deleted * 100 > targetFiles * options.MaxPercent;

    /// <summary>Whether a plan has more changes of the kind that was rejected.</summary>
    public static bool Continues(HoldReason? rejected, Losses planned) =>
        rejected switch
        {
            null => false,
            HoldReason.MassOverwrite => planned.Total > 0,
            HoldReason.Rollback => planned.Reverted + planned.Deleted > 0,
            _ => planned.Deleted + planned.Emptied > 0,
        };

    /// <param name="planned">What the plan takes from the target.</param>
    /// <param name="recent">What the target has lost within the window.</param>
    /// <param name="targetFiles">The target's files now.</param>
    /// <param name="sourceFiles">The other side's files now.</param>
    public static HoldReason? Check(
        BrakeOptions options,
        Losses planned,
        Losses recent,
        long targetFiles,
        long sourceFiles
    )
    {
        if (planned.Deleted > 0 && sourceFiles == 0)
            return HoldReason.EmptySource;

        var files = targetFiles + recent.Deleted;
        var deleted = planned.Deleted + recent.Deleted;
        var reverted = planned.Reverted + recent.Reverted;
        if (
            options.MaxPercent < 100
            && planned.Reverted > 0
            && reverted >= MinReverted
            && reverted + deleted >= MinRollback
        )
            return HoldReason.Rollback;

        var gone = deleted + planned.Emptied + recent.Emptied;
        var isAll = options.MaxPercent < 100 && deleted >= Math.Max(files, MinDeletionsOfAll);
        if (
            planned.Deleted + planned.Emptied > 0
            && (isAll || gone > options.MaxDeletions || Exceeds(gone, MinDeletions))
        )
            return HoldReason.MassDeletion;

        return planned.Total > 0 && Exceeds(planned.Total + recent.Total, MinOverwrites)
            ? HoldReason.MassOverwrite
            : null;

        bool Exceeds(long count, int minimum) =>
            count >= minimum && Math.Min(count, files) * 100 > files * options.MaxPercent;
    }
}
