using Holdfast.Protection.Databases.Files;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>
/// Makes a running server archive its open segment if that has a commit, so that a WAL backup stores every commit
/// from before its start, whatever <c>archive_timeout</c> is. An idle server is not contacted.
/// </summary>
internal static class WalSwitch
{
    private const int ScannedBytes = 1 << 20;
    private const int ContinuedLengthOffset = 16;

    private const string Statement = """
        select pg_walfile_name(pg_switch_wal() - 1)
        where not pg_is_in_recovery() and current_setting('archive_mode') <> 'off'
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan BacklogLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    /// <returns>A warning if commits may not have reached the spool; or else the last segment that must have.</returns>
    public static async Task<(string? Warning, WalSegment? Archived)> RunAsync(
        PostgresOptions server,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(Limit, server.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            return (null, await SwitchAsync(server, server.DataFolder!, either.Token));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (Warning(server.Name, $"the server did not archive them in {Limit.TotalSeconds:0} s"), null);
        }
        catch (Exception error) when (error is HoldfastException or IOException or UnauthorizedAccessException)
        {
            return (Warning(server.Name, error.Message.TrimEnd('.')), null);
        }
    }

    public static string Warning(string name, string cause) =>
        $"The latest commits of '{name}' may not be stored yet: {cause}.";

    private static async Task<WalSegment?> SwitchAsync(
        PostgresOptions server,
        string data,
        CancellationToken cancellationToken
    )
    {
        if (CopyMarker.SourceOf(data) == server.Name)
            return null;

        // While the archiver fails or is behind, further segments would only fill pg_wal.
        var started = server.Time.GetTimestamp();
        while (ArchiveHealth.WaitingIn(data).Any())
        {
            RequireRunning(data);
            if (server.Time.GetElapsedTime(started) >= BacklogLimit)
                throw new IOException("the server's archiver is failing or behind");
            await Task.Delay(Poll, server.Time, cancellationToken);
        }

        if (FindNewest(data) is not var (newest, header, path))
            return null;
        if (File.Exists(StatusOf(data, Path.GetFileName(path), "done")))
            return newest;
        if (!MayHaveCommit(path, header))
            return newest with { Number = newest.Number - 1 };
        RequireRunning(data);

        await using var session = await new PostgresEngine(server).OpenAsync(cancellationToken);
        var segment = await session.AskAsync(Statement, cancellationToken);
        if (segment.Length == 0)
            throw new IOException("the server is in recovery, or archive_mode is off");
        while (File.Exists(StatusOf(data, segment, "ready")))
            await Task.Delay(Poll, server.Time, cancellationToken);
        return WalSegment.TryParse(segment, header.SegmentBytes);
    }

    private static void RequireRunning(string data)
    {
        if (!File.Exists(Path.Combine(data, PostmasterFile.Name)))
            throw new IOException("the server stopped before it archived them");
    }

    private static (WalSegment Segment, WalHeader Header, string Path)? FindNewest(string data)
    {
        var wal = new WalSpool(Path.Combine(data, "pg_wal"));
        foreach (var name in wal.List().Where(WalSegment.IsName).Reverse())
        {
            // A file that is kept for later use is empty, or has the header of an older segment.
            if (
                SpoolContents.ReadHeader(wal.PathOf(name)) is not { } header
                || WalSegment.TryParse(name, header.SegmentBytes) is not { } segment
                || segment.Number != header.Address.SegmentNumber(header.SegmentBytes)
            )
                continue;
            return (segment, header, wal.PathOf(name));
        }

        return null;
    }

    // A switch itself causes a few records, so switching for any record would never end.
    private static bool MayHaveCommit(string path, WalHeader header)
    {
        var start = new byte[ScannedBytes + WalHeader.Length];
        using var file = File.OpenRead(path);
        file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        var hasCommit = false;
        new WalRecordReader((_, record) => hasCommit |= WalScan.EndTimeOf(record) is not null).Read(start);
        var continuesRecord = ReadUInt32LittleEndian(start.AsSpan(ContinuedLengthOffset)) > 0;
        var isLonger = ReadUInt64LittleEndian(start.AsSpan(ScannedBytes + 8)) == header.Address.Value + ScannedBytes;
        return hasCommit || continuesRecord || isLonger;
    }

    private static string StatusOf(string data, string segment, string status) =>
        Path.Combine(data, "pg_wal", "archive_status", $"{segment}.{status}");
}
