namespace Holdfast.Workers.Tests.Support;

/// <summary>The clock of somebody for whom it is later: files of a moment ago had been quiet for long when he reads them.</summary>
internal sealed class ClockAhead(TimeSpan by) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + by;
}
