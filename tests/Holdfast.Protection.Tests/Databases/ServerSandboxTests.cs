using System.Net;
using System.Net.Sockets;
using Holdfast.Protection.Databases;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Integration), Area(Area.MySql)]
public sealed class ServerSandboxTests
{
    [RootFact]
    public async Task A_program_writes_only_its_own_directory_and_reaches_no_socket()
    {
        var folder = PostgresServer.MakeFolder("holdfast-sandbox-");
        using var port = new TcpListener(IPAddress.Loopback, 0);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            Array.ForEach(["own", "other", "prefix/bin"], name => Directory.CreateDirectory($"{folder}/{name}"));
            File.Copy("/usr/bin/bash", $"{folder}/prefix/bin/server");
            port.Start();
            socket.Bind(new UnixDomainSocketEndPoint($"{folder}/prefix/socket"));
            var script = $"""
                for place in own other prefix; do touch {folder}/$place/file && echo $place; done
                test -S {folder}/prefix/socket && echo socket
                (: </dev/tcp/127.0.0.1/{((IPEndPoint)port.LocalEndpoint).Port}) && echo port
                """;
            var sandbox = await ServerSandbox.TryCreateAsync(ServerSandbox.DefaultUnshare, default);

            Assert.Equal("own\nother\nprefix\nsocket\nport\n", await RunAsync(null));
            Assert.Equal("own\n", await RunAsync(sandbox!.For($"{folder}/prefix/bin/server", [$"{folder}/own"])));

            async Task<string> RunAsync(ServerSandbox? confined)
            {
                var site = new DatabaseSite(FileOwner.Self) { Sandbox = confined };
                return (
                    await DatabaseProgram.TryAsync(site, $"{folder}/prefix/bin/server", ["-c", script], default)
                ).Output;
            }
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
