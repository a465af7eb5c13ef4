using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Holdfast.Bench.Vault;

/// <summary><c>holdfast vault-server</c> on loopback, behind a proxy that adds a round-trip time.</summary>
internal sealed class RestServer : IDisposable
{
    private readonly Process _server;
    private readonly DelayingProxy _proxy;

    public RestServer(string program, string data, TimeSpan roundTrip)
    {
        var address = FreeAddress();
        _server = Process.Start(
            new ProcessStartInfo(program, ["vault-server", "--data", data, "--listen", address.ToString()])
            {
                RedirectStandardOutput = true,
            }
        )!;
        _server.BeginOutputReadLine();
        while (!Accepts(address))
        {
            if (_server.WaitForExit(100))
                throw new InvalidOperationException($"The vault server exited with {_server.ExitCode}.");
        }

        _proxy = new(address, roundTrip);
    }

    public int Requests => _proxy.Requests;

    public string UrlOf(string vault) => $"rest:http://{_proxy.Address}/{vault}/";

    public void Dispose()
    {
        _proxy.Dispose();
        _server.Kill();
        _server.WaitForExit();
        _server.Dispose();
    }

    public static IPEndPoint FreeAddress()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return (IPEndPoint)listener.LocalEndpoint;
    }

    private static bool Accepts(IPEndPoint address)
    {
        using var client = new TcpClient();
        try
        {
            client.Connect(address);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
