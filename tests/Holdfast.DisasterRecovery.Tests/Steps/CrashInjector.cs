namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>Kills a recovery at a crash point: the end of a step, or of a state-changing call.</summary>
internal sealed class CrashInjector
{
    private Func<string, bool>? _shouldCrash;

    public string? CrashedAfter { get; private set; }

    public void Reset(Func<string, bool>? shouldCrash) => (_shouldCrash, CrashedAfter) = (shouldCrash, null);

    public void Reach(string point)
    {
        if (_shouldCrash?.Invoke(point) == true)
            CrashedAfter = point;
        ThrowIfCrashed();
    }

    /// <summary>Keeps <c>finally</c> blocks from reaching the cluster, because a killed process runs none.</summary>
    public void ThrowIfCrashed()
    {
        if (CrashedAfter is { } point)
            throw new SimulatedCrashException(point);
    }
}
