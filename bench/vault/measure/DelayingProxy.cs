using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Holdfast.Bench.Vault;

/// <summary>A loopback TCP proxy that adds a round-trip time. Unlike netem, it needs no kernel module.</summary>
/// <remarks>
/// A new connection waits for one round trip. Each direction has a window of 4 MiB, Linux's default limit for a send
/// buffer, which is released one round trip after the data was sent. There is no slow start and no loss.
/// </remarks>
internal sealed class DelayingProxy : IDisposable
{
    private const int WindowBytes = 4 << 20;
    private const int PieceBytes = 256 << 10;
    private const int RequestLineBytes = 256;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly IPEndPoint _server;
    private readonly TimeSpan _roundTrip;
    private int _requests;

    public DelayingProxy(IPEndPoint server, TimeSpan roundTrip)
    {
        (_server, _roundTrip) = (server, roundTrip);
        _listener.Start();
        Start(Accept);
    }

    public EndPoint Address => _listener.LocalEndpoint;

    /// <summary>Gets the number of HTTP/1.1 requests that have passed.</summary>
    public int Requests => _requests;

    public void Dispose() => _listener.Dispose();

    private void Accept()
    {
        while (true)
        {
            var client = _listener.AcceptSocket();
            Start(() => Relay(client));
        }
    }

    private void Relay(Socket accepted)
    {
        using var client = accepted;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        server.Connect(_server);
        Thread.Sleep(_roundTrip);
        Thread[] directions = [Start(() => Delay(client, server)), Start(() => Delay(server, client))];
        foreach (var direction in directions)
            direction.Join();
    }

    private void Delay(Socket from, Socket to)
    {
        using var inFlight = new BlockingCollection<Piece>();
        var delivery = Start(() => Deliver(inFlight, to));
        Queue<(long SentAt, int Length)> unacknowledged = [];
        var windowUsed = 0;
        try
        {
            while (true)
            {
                while (windowUsed + PieceBytes > WindowBytes)
                {
                    var oldest = unacknowledged.Dequeue();
                    SleepUntil(oldest.SentAt, _roundTrip);
                    windowUsed -= oldest.Length;
                }

                var buffer = Piece.Buffers.Rent(PieceBytes);
                var length = from.Receive(buffer);
                if (length == 0)
                    return;

                if (buffer.AsSpan(0, Math.Min(length, RequestLineBytes)).IndexOf(" HTTP/1.1\r\n"u8) > 0)
                    Interlocked.Increment(ref _requests);

                var now = Stopwatch.GetTimestamp();
                inFlight.Add(new(now, buffer, length));
                unacknowledged.Enqueue((now, length));
                windowUsed += length;
            }
        }
        finally
        {
            inFlight.CompleteAdding();
            delivery.Join();
        }
    }

    private void Deliver(BlockingCollection<Piece> inFlight, Socket to)
    {
        foreach (var piece in inFlight.GetConsumingEnumerable())
        {
            SleepUntil(piece.SentAt, _roundTrip / 2);
            to.Send(piece.Buffer.AsSpan(0, piece.Length));
            Piece.Buffers.Return(piece.Buffer);
        }

        to.Shutdown(SocketShutdown.Send);
    }

    private static void SleepUntil(long start, TimeSpan delay)
    {
        var left = delay - Stopwatch.GetElapsedTime(start);
        if (left > TimeSpan.Zero)
            Thread.Sleep((int)Math.Round(left.TotalMilliseconds));
    }

    private static Thread Start(Action work)
    {
        var thread = new Thread(() =>
        {
            try
            {
                work();
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                // A peer or the listener has closed. If that was too early, the measured program fails.
            }
        })
        {
            IsBackground = true,
        };
        thread.Start();
        return thread;
    }

    private readonly record struct Piece(long SentAt, byte[] Buffer, int Length)
    {
        public static ArrayPool<byte> Buffers { get; } = ArrayPool<byte>.Create(PieceBytes, maxArraysPerBucket: 256);
    }
}
