using System.Globalization;
using System.Text;
using System.Text.Json;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Processes;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Workers.Postgres;

/// <summary>The primary that a member copies from, verified against the cluster's record (replication rule 13).</summary>
internal sealed class SourcePrimary
{
    private const string Facts = """
        SELECT json_build_object(
            'system', (SELECT system_identifier FROM pg_control_system()),
            'timeline', CASE WHEN pg_is_in_recovery() THEN '0' ELSE left(pg_walfile_name(pg_current_wal_lsn()), 8) END,
            'checkpointed', (SELECT timeline_id FROM pg_control_checkpoint()),
            'major', current_setting('server_version_num')::int / 10000,
            'history', encode(pg_read_binary_file('pg_wal/' || :'history', 0, 16777216, true), 'hex'),
            'segments', ARRAY(SELECT name FROM pg_ls_dir('pg_wal', true, false) name WHERE name ~ '^[0-9A-F]{24}$'),
            'tablespaces', ARRAY(SELECT pg_tablespace_location(oid) FROM pg_tablespace WHERE pg_tablespace_location(oid) LIKE '/%'))
        """;

    private const string Reserve = """
        SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
            WHERE slot_name = :'slot' AND NOT active AND (restart_lsn IS NULL OR wal_status = 'lost');
        SELECT pg_create_physical_replication_slot(:'slot', true)
            WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = :'slot')
        """;

    private readonly MemberSource _source;
    private readonly MemberPrograms _programs;
    private JsonElement _facts;

    private SourcePrimary(MemberSource source, MemberPrograms programs) => (_source, _programs) = (source, programs);

    private string Connection =>
        $"{_source.Connection} dbname=postgres "
        + PostgresSessionSettings.ToConnectionString(PostgresSessionSettings.ForQueries(_source.Major));

    public string Major => _facts.GetProperty("major").GetRawText();

    public string[] Tablespaces =>
        [.. _facts.GetProperty("tablespaces").EnumerateArray().Select(path => path.GetString()!)];

    public TimelineHistory History =>
        TimelineHistory.Parse(
            (uint)_source.Timeline,
            Encoding.UTF8.GetString(Convert.FromHexString(_facts.GetProperty("history").GetString() ?? ""))
        );

    private IEnumerable<string> Segments =>
        _facts.GetProperty("segments").EnumerateArray().Select(name => name.GetString()!);

    public static async Task<SourcePrimary> ConnectAsync(MemberRequest request, CancellationToken cancellationToken)
    {
        var source = request.Source!;
        var primary = new SourcePrimary(source, MemberPrograms.Newest(request.Bin));
        var facts = primary._facts = JsonElement.Parse(await primary.QueryAsync(Facts, cancellationToken));
        if ($"{(ulong)facts.GetProperty("system").GetInt64()}" != source.SystemId)
            throw OtherDatabase(
                $"The server on {source.Node} is not the database {source.SystemId}.",
                "Check its port."
            );
        if (
            int.Parse(facts.GetProperty("timeline").GetString()!, NumberStyles.HexNumber, CultureInfo.InvariantCulture)
            != source.Timeline
        )
            throw primary.NotReady($"is not the primary of timeline {source.Timeline}");
        return primary;
    }

    public static HoldfastException OtherDatabase(string message, string hint) =>
        new(ErrorKind.Conflict, "database.other-database", message, hint);

    /// <summary>Until its first checkpoint, <c>pg_rewind</c> sees the former timeline (replication rule 9).</summary>
    public void RequireCheckpoint()
    {
        if (_facts.GetProperty("checkpointed").GetInt32() != _source.Timeline)
            throw NotReady("has not finished its first checkpoint since the promotion");
    }

    public bool HasSegment(ulong number, long segmentBytes)
    {
        var wanted = new WalSegment(1, number).Name(segmentBytes)[8..];
        return Segments.Any(name => string.CompareOrdinal(name[8..], wanted) <= 0);
    }

    /// <summary>
    /// Whether it can send the end of each timeline that was left after a position. It reads that from the next
    /// timeline's first segment, which a second promotion within the same segment renames to <c>.partial</c>.
    /// </summary>
    public bool HasTimelineEndsAfter(long lsn, long segmentBytes)
    {
        var history = History;
        var successors = history.Switches.Skip(1).Select(step => step.Timeline).Append(history.Timeline);
        return history
            .Switches.Zip(successors, (step, next) => (End: step.Until.ToInt64(), Next: next))
            .Where(step => step.End > lsn && step.End % segmentBytes != 0)
            .All(step =>
                Segments.Contains(new WalSegment(step.Next, (ulong)(step.End / segmentBytes)).Name(segmentBytes))
            );
    }

    /// <summary>The size of the databases that the replication account may connect to.</summary>
    public async Task<long> MeasureAsync(CancellationToken cancellationToken)
    {
        const string Size =
            "SELECT sum(pg_database_size(oid)) FROM pg_database WHERE has_database_privilege(oid, 'CONNECT')";
        return long.Parse(await QueryAsync(Size, cancellationToken), CultureInfo.InvariantCulture);
    }

    /// <summary>Makes the primary keep its WAL for this member from now on.</summary>
    public Task ReserveWalAsync(CancellationToken cancellationToken) => QueryAsync(Reserve, cancellationToken);

    /// <summary>
    /// The connection string for <c>pg_rewind</c>, which cannot use a WAL sender. The administrator has reserved
    /// connections, but may log in only while clients are admitted.
    /// </summary>
    public async Task<string> ChooseRewindConnectionAsync(string administrator, CancellationToken cancellationToken)
    {
        try
        {
            var reserved = $"{Connection} user={administrator}";
            await QueryAsync("SELECT", reserved, cancellationToken);
            return reserved;
        }
        catch (HoldfastException)
        {
            return Connection;
        }
    }

    // A WAL sender runs SQL too, and does not count against max_connections.
    private Task<string> QueryAsync(string sql, CancellationToken cancellationToken) =>
        QueryAsync(sql, $"{Connection} replication=database", cancellationToken);

    private async Task<string> QueryAsync(string sql, string connection, CancellationToken cancellationToken)
    {
        string[] arguments =
        [
            "-XAtqw",
            "--set=ON_ERROR_STOP=1",
            $"--set=slot={_source.Slot}",
            $"--set=history={WalFiles.HistoryName((uint)_source.Timeline)}",
            $"--dbname={connection}",
        ];
        var input = Encoding.UTF8.GetBytes($"{sql};\n");
        try
        {
            return await MemberPrograms.RunToolAsync(
                $"{_programs.Bin}/psql",
                arguments,
                cancellationToken,
                new() { Input = input }
            );
        }
        catch (HoldfastException failure) when (failure.Code == "database.program-failed")
        {
            throw NotReady($"cannot be queried ({failure.Message})");
        }
    }

    private HoldfastException NotReady(string cause) =>
        new(ErrorKind.Unavailable, "database.source-not-ready", $"The server on {_source.Node} {cause}.");
}
