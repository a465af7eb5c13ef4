namespace Holdfast.Blocks.Scsi;

internal enum ScsiStatus : byte
{
    Good = 0,
    CheckCondition = 2,
    ReservationConflict = 0x18,
    TaskAborted = 0x40,
}

/// <summary>The outcome of a command. The default is GOOD without data.</summary>
internal readonly record struct ScsiResult(ScsiStatus Status, Sense? Sense = null)
{
    public static ScsiResult Good => default;

    public static ScsiResult Conflict => new(ScsiStatus.ReservationConflict);

    public static ScsiResult Aborted => new(ScsiStatus.TaskAborted);

    /// <summary>Gets how many bytes the command's CDB asks to transfer.</summary>
    public int Wanted { get; init; }

    /// <summary>Gets how many bytes of the request's buffer were filled or used.</summary>
    public int Transferred { get; init; }

    public static implicit operator ScsiResult(Sense sense) => new(ScsiStatus.CheckCondition, sense);

    public static ScsiResult Moved(int wanted, int available) =>
        new() { Wanted = wanted, Transferred = Math.Min(wanted, available) };
}
