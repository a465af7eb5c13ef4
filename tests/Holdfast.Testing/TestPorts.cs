using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Holdfast.Testing;

/// <summary>Reserves loopback ports for servers that start later, or restart, until the test process ends.</summary>
public static class TestPorts
{
    // Below Linux's ephemeral range, where any other socket could get the port before the server binds it.
    private const int Lowest = 15_000;
    private const int Highest = 32_000;
    private const int MaxAttempts = 100;

    private static readonly ConcurrentBag<Socket> Claims = [];

    /// <summary>Reserves consecutive ports and returns the first.</summary>
    public static int Reserve(int count = 1)
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var first = Random.Shared.Next(Lowest, Highest - count);
            if (Enumerable.Range(first, count).All(TryReserve))
                return first;
        }

        throw new InvalidOperationException($"Found no free ports between {Lowest} and {Highest}.");
    }

    /// <summary>Returns false if the port is in use, or any test process has reserved it.</summary>
    public static bool TryReserve(int port)
    {
        var claim = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            // An abstract name belongs to the network namespace, like the port, and ends with its process.
            claim.Bind(new UnixDomainSocketEndPoint($"\0holdfast-test-port-{port}"));

            // It does not listen: a child that is forked meanwhile would block the port until its exec.
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
            Claims.Add(claim);
            return true;
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            claim.Dispose();
            return false;
        }
    }
}
