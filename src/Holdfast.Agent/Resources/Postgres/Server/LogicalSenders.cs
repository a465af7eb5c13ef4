using System.Globalization;
using Holdfast.Linux.Native;
using Npgsql;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>
/// The logical WAL senders of a primary that is about to stop. Its shutdown checkpoint waits until their clients have
/// confirmed everything, and by then the server accepts no SQL.
/// </summary>
internal sealed class LogicalSenders(int postmaster, Dictionary<int, string> slots)
{
    private const int Terminate = 15; // SIGTERM
    private const string List =
        "SELECT active_pid, slot_name::text FROM pg_replication_slots WHERE slot_type = 'logical' AND active";

    private static readonly TimeSpan QueryLimit = TimeSpan.FromSeconds(1);

    /// <param name="postmaster">Its process ID in the agent's namespace.</param>
    public static async Task<LogicalSenders> FindAsync(
        LocalConnection connection,
        int postmaster,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(QueryLimit, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var rows = connection.IsOpen
                ? await connection.QueryAsync(List, [], row => (row.GetInt32(0), row.GetString(1)), limit.Token)
                : [];
            return new(postmaster, rows.DistinctBy(row => row.Item1).ToDictionary());
        }
        catch (Exception failure) when (failure is NpgsqlException or OperationCanceledException)
        {
            return new(postmaster, []);
        }
    }

    /// <summary>
    /// Signals those that still run, and returns their slots. One that cannot send its last message to a stalled client
    /// needs a second signal.
    /// </summary>
    public List<string> End()
    {
        List<string> ended = [];
        foreach (var directory in slots.Count == 0 ? [] : Directory.EnumerateDirectories("/proc"))
        {
            if (
                int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out var process)
                && FindSlot(directory) is { } slot
                && LibC.kill(process, Terminate) == 0
            )
                ended.Add(slot);
        }

        return ended;
    }

    // The server knows its processes by their IDs in the unit's PID namespace.
    private string? FindSlot(string directory)
    {
        try
        {
            var status = File.ReadAllLines($"{directory}/status");
            return LastNumber("PPid:") == postmaster ? slots.GetValueOrDefault(LastNumber("NSpid:")) : null;

            int LastNumber(string label) =>
                Array.Find(status, line => line.StartsWith(label, StringComparison.Ordinal)) is { } line
                    ? int.Parse(line.Split('\t')[^1], CultureInfo.InvariantCulture)
                    : 0;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
