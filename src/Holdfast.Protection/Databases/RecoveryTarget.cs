namespace Holdfast.Protection.Databases;

/// <summary>How far a restored database goes.</summary>
public abstract record RecoveryTarget
{
    private RecoveryTarget()
    {
    }

    /// <summary>Gets everything that the vault has.</summary>
    public static RecoveryTarget Latest { get; } = new End();

    /// <summary>Gets the end of the base backup: as soon as it is consistent.</summary>
    public static RecoveryTarget Immediate { get; } = new Consistent();

    /// <summary>Gets the timeline to follow.</summary>
    /// <value>The default is null: the newest that the base leads to.</value>
    public uint? Timeline { get; init; }

    /// <summary>
    /// Gets a time whose timeline is followed, even if a recovery has abandoned it since. <see cref="Timeline"/> is
    /// then the one that is in service now.
    /// </summary>
    public DateTimeOffset? InServiceAt { get; init; }

    public ReplayOptions Replay { get; init; } = ReplayOptions.None;

    public sealed record End : RecoveryTarget;

    public sealed record Consistent : RecoveryTarget;

    /// <summary>Transactions that were committed up to then, and no later ones.</summary>
    public sealed record Moment(DateTimeOffset Time) : RecoveryTarget;

    /// <summary>Up to a place in the log, as the engine writes it.</summary>
    public sealed record Place(string Position) : RecoveryTarget
    {
        /// <summary>Gets whether the record at that position is left out.</summary>
        public bool IsExclusive { get; init; }
    }

    /// <summary>Up to the end of a transaction.</summary>
    public sealed record Transaction(ulong Id) : RecoveryTarget;

    /// <summary>Up to and including the MariaDB or MySQL transaction with this global transaction ID.</summary>
    public sealed record GlobalTransaction(string Gtid) : RecoveryTarget;
}
