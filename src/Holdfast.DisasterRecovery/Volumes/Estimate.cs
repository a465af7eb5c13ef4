namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>A number of bytes that is known only within bounds.</summary>
internal readonly record struct Estimate(long Least, long Most)
{
    public static Estimate operator +(Estimate one, Estimate other) =>
        new(one.Least + other.Least, one.Most + other.Most);

    public static Estimate Exactly(long bytes) => new(bytes, bytes);
}
