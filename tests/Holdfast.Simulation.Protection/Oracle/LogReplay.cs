namespace Holdfast.Simulation.Protection.Oracle;

internal static class LogReplay
{
    /// <summary>Returns the logs that a recovery reaches from one of the base backups without a gap.</summary>
    public static IEnumerable<Backup> Reach(IEnumerable<Backup> bases, IEnumerable<Backup> logs)
    {
        var reached = bases.Select(backup => (backup.Generation, backup.LastSegment)).ToHashSet();
        foreach (var log in logs.OrderBy(log => log.FirstSegment))
        {
            for (var segment = log.FirstSegment - 1; segment < log.LastSegment; segment++)
            {
                if (!reached.Contains((log.Generation, segment)))
                    continue;
                reached.Add((log.Generation, log.LastSegment));
                yield return log;
                break;
            }
        }
    }
}
