using System.Text.RegularExpressions;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>What a running server reports about WAL archiving.</summary>
internal sealed partial record ArchiverStatus(bool IsOn, string Command, long Archived, long Failed, bool LastFailed)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Gets the spool that the command names, or null.</summary>
    public string? Spool => SpoolOption().Match(Command) is { Success: true } match ? match.Groups["path"].Value : null;

    public static async Task<ArchiverStatus> QueryAsync(PsqlSession session, CancellationToken cancellationToken)
    {
        var row = await session.AskJsonAsync(
            """
            select json_build_array(current_setting('archive_mode') <> 'off' and current_setting('archive_command') <> ':',
              concat(current_setting('archive_library', true), current_setting('archive_command')),
              archived_count, failed_count,
              coalesce(last_failed_time > coalesce(last_archived_time, '-infinity'), false))
            from pg_stat_archiver
            """,
            cancellationToken
        );
        return new(row[0].GetBoolean(), row[1].GetString()!, row[2].GetInt64(), row[3].GetInt64(), row[4].GetBoolean());
    }

    /// <summary>Returns the settings that a server needs to archive into a spool; null if it seems to do so.</summary>
    /// <param name="named">Where <see cref="Spool"/> is on this machine.</param>
    public string? FindObstacle(string spool, string? named)
    {
        // A script of the user's own names the spool elsewhere, so what has arrived counts too.
        var archives = named is not null
            ? RealPath.Of(named) == RealPath.Of(spool)
            : Command.Contains(spool, StringComparison.Ordinal)
                || (Directory.Exists(spool) && new WalSpool(spool).List().Count > 0);
        return IsOn && archives
            ? null
            : $"does not archive its WAL into {spool}. Set archive_mode = on and archive_command = "
                + $"'{Path.Join(AppContext.BaseDirectory, "holdfast-leash")} archive --spool {spool} \"%p\"', "
                + "and restart it.";
    }

    /// <summary>Waits for the archiver's next result after this status, which was read before a WAL switch.</summary>
    /// <returns>Why archiving fails; null if it works or is turned off.</returns>
    public async Task<string?> FindProblemAsync(
        PsqlSession session,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        if (!IsOn)
            return null;
        if (Command.Trim().Length == 0)
            return ArchiveHealth.Failing("archive_command is empty");

        // A command that hangs or is not found is never counted as a failure, so the wait needs a limit.
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < Patience; )
        {
            var now = await QueryAsync(session, cancellationToken);
            if (now.LastFailed && now.Failed != Failed)
                return ArchiveHealth.Failing("archive_command reports errors");
            if (now.Archived != Archived)
                return null;
            await Task.Delay(TimeSpan.FromMilliseconds(100), time, cancellationToken);
        }

        return ArchiveHealth.Failing($"archive_command archived nothing in {Patience.TotalSeconds:0} s");
    }

    [GeneratedRegex("""--spool[ =]+(?:"(?<path>/[^"]+)"|'(?<path>/[^']+)'|(?<path>/[^\s;]+))""")]
    private static partial Regex SpoolOption();
}
