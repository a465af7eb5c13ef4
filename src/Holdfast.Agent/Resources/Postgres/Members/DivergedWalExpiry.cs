namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Applies <c>diverged-wal-retention</c> to one member.</summary>
internal sealed class DivergedWalExpiry(LocalMember member, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private long? _lastAttempt;

    /// <summary>Deletes expired WAL while the server answers. A failure is an event, and is retried hourly.</summary>
    public async Task RunAsync(TimeSpan? retention, CancellationToken cancellationToken)
    {
        if (retention is not { } kept || member is not { Sample: not null, Directory: { } directory })
            return;
        var now = time.GetUtcNow();
        if (
            !directory.Diverged.Any(wal => now - wal.At > kept)
            || (_lastAttempt is { } last && time.GetElapsedTime(last) < Interval)
        )
            return;

        _lastAttempt = time.GetTimestamp();
        try
        {
            var after = await member.Server.ExpireDivergedWalAsync(now - kept, cancellationToken);
            member.SetDirectory(directory with { Diverged = after.Diverged, Notes = after.Notes });
            if (after.Diverged.Length < directory.Diverged.Length)
                _lastAttempt = null; // The next pass deletes the rest.
        }
        catch (HoldfastException error)
        {
            member.AddEvent("database.note", $"Expired diverged WAL could not be deleted. {error.Message}");
        }
    }
}
