using System.Net;
using System.Net.Sockets;

namespace Holdfast.Reliability.Tests.Programs;

/// <summary>Our vault server over a folder of vaults, as a process that can be killed and started again at the same port.</summary>
internal sealed class ServerProgram(string folder) : IDisposable
{
    private readonly int _port = TestPorts.Reserve();
    private TestProcess? _program;

    public string Url(string vault) => $"rest:http://127.0.0.1:{_port}/{vault}/";

    public async Task StartAsync()
    {
        _program = Tools.StartHoldfast("vault-server", "--data", folder, "--listen", $"127.0.0.1:{_port}");
        await Wait.UntilAsync(
            async () =>
            {
                Assert.False(_program.HasExited, _program.Errors);
                using var socket = new TcpClient();
                try
                {
                    await socket.ConnectAsync(IPAddress.Loopback, _port);
                    return true;
                }
                catch (SocketException)
                {
                    return false;
                }
            },
            "the vault server");
    }

    public async Task KillAsync()
    {
        await _program!.KillAsync();
        _program.Dispose();
        _program = null;
    }

    public void Dispose() => _program?.Dispose();
}
