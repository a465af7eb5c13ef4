using System.Net;
using System.Net.Sockets;
using Holdfast.Demo.Orders;
using Holdfast.Lab.Linux;

namespace Holdfast.Demo.Replication;

/// <param name="Pause">The time between two commits of one writer.</param>
/// <param name="Patience">
/// How long a writer waits for an answer before it reconnects. It never cancels a commit.
/// </param>
internal sealed record WritePace(TimeSpan Pause, TimeSpan Patience)
{
    /// <summary>Gets a pace that resolves short outages.</summary>
    public static WritePace Timing { get; } = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(400));

    /// <summary>
    /// Gets a pace for long runs. Abandoned commits keep their connections while replication is blocked.
    /// </summary>
    public static WritePace Steady { get; } = new(TimeSpan.FromMilliseconds(15), TimeSpan.FromSeconds(1));
}

/// <summary>A client that commits numbered rows at one address whenever the server there is not in recovery.</summary>
/// <param name="host">The member that has this address; null for the floating address.</param>
internal sealed class Writer(IPAddress address, string? host, PostgresLogin login, WritePace pace, Ledger ledger)
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(20);

    public string? LastFailure { get; private set; }

    public void Run(CancellationToken stop)
    {
        do
        {
            try
            {
                var server = new IPEndPoint(address, DatabaseSite.Port);
                using var session = PostgresSession.Open(server, login, ConnectLimit, pace.Patience);
                Write(session, stop);
            }
            catch (Exception exception) when (exception is SocketException or PostgresException)
            {
                LastFailure = $"{address}: {exception.Message}";
            }
        } while (!stop.WaitHandle.WaitOne(Retry));
    }

    private void Write(PostgresSession session, CancellationToken stop)
    {
        var startedAt = session.Query("select pg_postmaster_start_time()", pace.Patience)[0];
        while (session.Query("select pg_is_in_recovery()", pace.Patience) is ["t"])
        {
            if (stop.WaitHandle.WaitOne(Retry))
                return;
        }

        do
        {
            // The INSERT is answered on its own: a deposed primary would accept it, but wait forever in COMMIT.
            var (row, sentAt) = (ledger.NextRow(), BootClock.Now);
            session.Query($"begin; insert into ledger values ({row}, repeat(md5('{row}'), 8))", pace.Patience);
            if (host is not null)
                ledger.Accepted(new Postmaster(host, startedAt), sentAt, BootClock.Now);
            session.Query("commit", pace.Patience);
            ledger.Acknowledged(new Commit(row, host, sentAt, BootClock.Now));
        } while (!stop.WaitHandle.WaitOne(pace.Pause));
    }
}
