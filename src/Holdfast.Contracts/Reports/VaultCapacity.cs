namespace Holdfast.Contracts.Reports;

/// <summary>The size of a vault and its forecast. Null means unknown.</summary>
/// <param name="Name">A registered vault, fleet:MACHINE, or "fleet server" for all machines together.</param>
/// <param name="GrowthBytes">The change of its size in the report's period.</param>
/// <param name="BytesPerDay">How fast its free space is being used up; 0 if it is not.</param>
/// <param name="Note">Why something is unknown.</param>
public sealed record VaultCapacity(
    string Name,
    DateTimeOffset? Measured = null,
    long? SizeBytes = null,
    long? FreeBytes = null,
    long? GrowthBytes = null,
    long? BytesPerDay = null,
    string? Note = null
)
{
    /// <summary>Gets the size of the file system that it is on; null if that is unknown.</summary>
    public long? TotalBytes { get; init; }

    /// <summary>Gets the whole days that the free space lasts; null if that is unknown or the vault is not growing.</summary>
    public long? DaysUntilFull =>
        FreeBytes == 0 ? 0
        : BytesPerDay > 0 ? FreeBytes / BytesPerDay
        : null;

    /// <summary>Gets the time until it is full, in words.</summary>
    public string Forecast =>
        DaysUntilFull switch
        {
            null => FreeBytes is not null && BytesPerDay == 0 ? "not growing" : ReportText.Unknown,
            0 => FreeBytes == 0 ? "full" : "less than a day",
            > 3650 => "more than 10 years",
            { } days => Plural.Of(days, "day"),
        };
}
