using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class MigrationConnectionTests : IDisposable
{
    // More than the target's socket receives unread, and less than both sockets hold together.
    private const int GuestBytes = 128 << 10;

    private const string NoServerName = "";

    private readonly TempDirectory _directory = new("holdfast-migration-");
    private readonly TcpClient _client = new() { SendBufferSize = 2 * GuestBytes };

    public void Dispose()
    {
        _client.Dispose();
        _directory.Dispose();
    }

    /// <summary>The source behaves like the qemu of a released node, which speaks TLS itself.</summary>
    [Fact]
    public async Task A_slow_target_receives_everything_from_a_source_that_closes_without_reading()
    {
        var (source, accepting) = await ConnectAsync(NoServerName);
        using var target = await accepting;

        await using (source)
            await source.WriteAsync(new byte[GuestBytes]).AsTask().WaitAsync(Wait.Limit);

        using var received = new MemoryStream();
        await using var qemu = new NetworkStream(new Socket(target.Relay()), ownsSocket: true);
        await qemu.CopyToAsync(received).WaitAsync(Wait.Limit);
        Assert.Equal(GuestBytes, received.Length);
    }

    [Fact]
    public async Task An_agent_gets_TLS_1_3()
    {
        var (source, accepting) = await ConnectAsync(serverName: null);
        using var target = await accepting;

        Assert.Equal(SslProtocols.Tls13, source.SslProtocol);
    }

    [Theory]
    [InlineData(NoServerName)]
    [InlineData(null)]
    public async Task Another_node_is_refused(string? serverName)
    {
        var (_, accepting) = await ConnectAsync(serverName, expectedSource: "b");

        await Assert.ThrowsAsync<AuthenticationException>(() => accepting);
    }

    [Theory]
    [InlineData("474554202F0D0A0D0A")] // HTTP
    [InlineData("15030300020228")] // An alert
    [InlineData("17030300020000")] // Application data
    [InlineData("16030300040B000000")] // Another handshake message
    [InlineData("160303000401000000")] // An empty ClientHello
    public async Task A_client_without_a_valid_hello_is_reported_and_the_target_keeps_waiting(string bytes)
    {
        using var listener = new MigrationListener("127.0.0.1", TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var accepting = listener.AcceptAsync(new(CreateKeys(new("a")), new("a")), _ => stop.Cancel(), stop.Token);

        await _client.ConnectAsync(IPAddress.Loopback, listener.Port);
        await _client.GetStream().WriteAsync(Convert.FromHexString(bytes));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => accepting.WaitAsync(Wait.Limit));
    }

    /// <summary>Connects node a to itself.</summary>
    /// <param name="serverName">Null for the name that an agent sends.</param>
    private async Task<(SslStream Source, Task<MigrationConnection> Target)> ConnectAsync(
        string? serverName,
        string expectedSource = "a"
    )
    {
        var keys = CreateKeys(new("a"));
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Server.ReceiveBufferSize = GuestBytes / 8;
        listener.Start();
        await _client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        var target = MigrationConnection.AcceptAsync(
            await listener.AcceptSocketAsync(),
            new(keys, new(expectedSource)),
            default
        );

        var source = new SslStream(_client.GetStream());
        var options = new MigrationTls(keys, new("a")).ForSource();
        options.TargetHost = serverName ?? options.TargetHost;
        await Task.WhenAny(source.AuthenticateAsClientAsync(options)); // The target reports a refusal.
        return (source, target.WaitAsync(Wait.Limit));
    }

    private NodeKeys CreateKeys(NodeName node) => Trust.TestKeys.Create(_directory.Path, node);
}
