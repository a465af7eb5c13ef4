using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Holdfast.Agent.Resources.Names;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Configuration;
using Holdfast.Leash.Protocol;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Resources.Shares;

/// <summary>A file server of this share alone, in the foreground, as the unit's main process.</summary>
internal sealed partial class FileShareResource(ResourceContext context, string tag) : IResource
{
    /// <summary>
    /// Its folders are made, and its configuration written, by the process that then becomes the server: one effect, refused or made as a whole. Beside it, and ended with it,
    /// whoever is connected from elsewhere is written to the disk each second, when that changed: the next owner wakes them (<see cref="Tickle"/>).
    /// </summary>
    private const string Start = """
        set -e
        umask 022
        run=$1 state=$2 port=$3 conf=$4 text=$5
        shift 5
        rm -rf "$run"
        mkdir -p "$run"
        mkdir -p -m 700 "$state"
        if [ -e "$state/connected" ]; then cp "$state/connected" "$run/left"; fi
        printf %s "$text" >"$conf"
        (set +e; while sleep 1; do
          awk -v port="$port" '{ split($2, here, ":"); split($3, there, ":") } $4 == "01" && here[2] "" == port "" && here[1] "" != there[1] "" { print $2, $3 }' /proc/net/tcp /proc/net/tcp6 2>/dev/null | sort >"$run/connected"
          cmp -s "$run/connected" "$state/connected" || { cp "$run/connected" "$state/connected.new" && sync "$state/connected.new" && mv "$state/connected.new" "$state/connected" && sync "$state"; }
        done </dev/null &)
        exec "$@"
        """;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public TimeSpan? CheckInterval => null;

    public int ProcessId { get; private set; }

    public Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken)
    {
        if (context.Started(held, tag)) ProcessId = held.ProcessId;
        return Task.FromResult(ProcessId > 0);
    }

    public async Task OnlineAsync(CancellationToken cancellationToken)
    {
        ProcessId = await context.Leash.StartAsync(new StartRequest
        {
            Unit = context.Unit,
            Warrant = context.Warrant,
            Command = Command(),
            User = "root", // Both act as the account of whoever asks, which only root can.
            LogFile = ProgramLog.Of(context.LogDirectory, context.Role.Name, context.Resource.Name),
            HostName = HostName,
            Tag = tag,
        }, cancellationToken).AsEffectOf("start-failed", $"{context.Unit} could not be started");
    }

    /// <summary>Clients of the owner before are woken once there is somebody to connect to.</summary>
    public async Task UntilReadyAsync(CancellationToken cancellationToken)
    {
        var servers = NetworkNameType.AddressesOf(context.Role, context.Resource).Select(address => new IPEndPoint(address, FileShareType.PortOf(context.Resource))).ToList();
        while (!servers.Any(TcpConnections.IsListening)) await Task.Delay(Pause, context.Time, cancellationToken);
        if (!File.Exists($"{RunFolder}/left")) return;

        foreach (var (server, client) in TcpConnections.Parse(await File.ReadAllTextAsync($"{RunFolder}/left", cancellationToken)).Where(left => servers.Contains(left.Local)))
        {
            try
            {
                Tickle.Send(server, client);
            }
            catch (SocketException error)
            {
                Log.NotWoken(context.Logger, client, context.Unit, error.Message); // It finds out by itself, later.
            }
        }
    }

    public Task OfflineAsync(CancellationToken cancellationToken) =>
        context.Leash.StopAsync(context.Unit, SignalNames.Terminate, context.Resource.StopTimeout, cancellationToken).AsEffectOf("stop-failed", $"{context.Unit} could not be stopped");

    public Task<string?> CheckAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    /// <summary>The role's own name for clients: what follows a network name when there is one, else what is the same on every node.</summary>
    private string HostName => ComputerName.Find(context.Role, context.Resource) ?? context.Role.Name.Value;

    private string RunFolder => $"/run/holdfast-shares/{context.Role.Name}.{context.Resource.Name}";

    private string[] Command()
    {
        var run = RunFolder;
        var port = string.Create(CultureInfo.InvariantCulture, $"{FileShareType.PortOf(context.Resource):X4}"); // As /proc/net/tcp has it.
        var state = FileShareType.StateOf(context.Role, context.Resource);
        return context.Resource.Text("protocol") is FileShareType.Nfs
            ? ["sh", "-c", Start, "sh", run, state, port, $"{run}/ganesha.conf", ShareConfiguration.Ganesha(context.Role, context.Resource), "ganesha.nfsd", "-F", "-f", $"{run}/ganesha.conf", "-L", "STDERR", "-p", $"{run}/pid"]
            // Its configuration lies with its passwords, for smbpasswd -c.
            : ["sh", "-c", Start, "sh", run, state, port, $"{state}/smb.conf", ShareConfiguration.Samba(context.Role, context.Resource, HostName, run), "smbd", "-F", "--no-process-group", "-s", $"{state}/smb.conf"];
    }

    private static partial class Log // Event ids 3100-3199: resources.
    {
        [LoggerMessage(3170, LogLevel.Warning, "Client {Client} of {Unit} could not be prompted to reconnect: {Reason}")]
        public static partial void NotWoken(ILogger logger, IPEndPoint client, string unit, string reason);
    }
}
