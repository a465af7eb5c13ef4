using System.Globalization;
using System.Net.Sockets;
using Holdfast.Volumes.Transport;

// A program that one test starts would briefly inherit the descriptors of another, and keep its disk or its locks.
[assembly: CollectionBehavior(DisableTestParallelization = true)]

namespace Holdfast.Volumes.Tests.Support;

/// <summary>Runs a client, a server or a <see cref="MappingProcess"/>, until its input ends.</summary>
internal static class Program
{
    public static async Task Main(string[] args)
    {
        if (args is ["serve", var disk, var listening, var node])
        {
            var member = new VolumeMember(node, "1");
            await using var server = VolumeServer.Start(
                disk,
                new([member], Console.Error.WriteLine) { HasFormat3 = true }
            );
            using var listener = UnixSockets.Listen(listening, stream => _ = server.ServeAsync(stream, member));
            await ReadLineAsync();
        }
        else if (args is [ReleasedBuild.Command, .. var arguments])
        {
            await new ReleasedBuild().RunProgramAsync(arguments);
        }
        else if (args is [MappingProcess.Command])
        {
            MappingProcess.Serve();
        }
        else if (args is ["mount", var directory, var socket, var ownerTimeout, var silenceTimeout, .. var weight])
        {
            var options = new VolumeClientOptions("test", Console.Error.WriteLine)
            {
                OwnerTimeout = TimeSpan.Parse(ownerTimeout, CultureInfo.InvariantCulture),
                SilenceTimeout = TimeSpan.Parse(silenceTimeout, CultureInfo.InvariantCulture),
            };
            if (weight is [var limit])
                options = options with { MaxCacheWeight = int.Parse(limit, CultureInfo.InvariantCulture) };
            await using var client = await VolumeClient.MountAsync(directory, new Connector(socket), options);
            Console.WriteLine("mounted");
            for (; await ReadLineAsync() is { } command; Console.WriteLine(client.Status))
            {
                if (command == "unmount")
                    await client.UnmountAsync();
                else if (command == "reconnect")
                    client.Reconnect();
            }
        }
    }

    private static Task<string?> ReadLineAsync() =>
        Task.Factory.StartNew(Console.In.ReadLine, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private sealed class Connector(string path) : IVolumeConnector
    {
        public async Task<Stream> ConnectAsync(CancellationToken cancellation)
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await Task.Run(() => socket.Connect(new UnixDomainSocketEndPoint(path)), cancellation);
                return new SocketStream(socket);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }
}
