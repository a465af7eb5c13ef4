using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Linux.Network;
using Holdfast.Linux.Qemu;
using Holdfast.Store;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>A QMP connection to a guest's qemu. A command that fails throws a <see cref="HoldfastException"/>.</summary>
internal sealed class GuestMonitor : IDisposable
{
    public const string Running = "running";

    /// <summary>The state of a target that has received the guest.</summary>
    public const string Received = "paused";

    /// <summary>The state of a source that is sending the rest of the guest.</summary>
    public const string SwitchingOver = "finish-migrate";

    /// <summary>The state of a source that has sent the guest and unlocked its disks.</summary>
    public const string Sent = "postmigrate";

    /// <summary>The state after a disk error. qemu repeats the failed requests when the guest continues.</summary>
    public const string DiskError = "io-error";

    public const string Panicked = "guest-panicked";
    public const string WatchdogExpired = "watchdog";

    private const string Connection = "migration-connection";

    private static readonly TimeSpan LongestPoll = TimeSpan.FromMilliseconds(100);

    private readonly NetworkStream _stream;
    private readonly QmpClient _qmp;
    private readonly Func<HoldfastException> _exited;
    private readonly TimeProvider _time;
    private readonly RecurringSignal _event = new();
    private readonly TaskCompletionSource _paused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasCrashed;

    private GuestMonitor(Socket socket, Func<HoldfastException> exited, TimeProvider time)
    {
        (_stream, _exited, _time) = (new(socket, ownsSocket: true), exited, time);
        _qmp = new(new StreamReader(_stream), new StreamWriter(_stream), (name, _) => OnEvent(name));
    }

    /// <summary>Gets a task that completes when the guest's processors stop.</summary>
    public Task Paused => _paused.Task;

    /// <summary>Gets a task that completes when qemu has closed the connection.</summary>
    public Task Ended => _qmp.Ended;

    /// <param name="exited">Describes why qemu has exited.</param>
    /// <returns>Null if qemu does not listen, or exits before it answers.</returns>
    public static async Task<GuestMonitor?> TryConnectAsync(
        string path,
        Func<HoldfastException> exited,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        var isConnected = false;
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            var monitor = new GuestMonitor(socket, exited, time);
            var reply = monitor._qmp.SendAsync("qmp_capabilities", new() { ["enable"] = new JsonArray("oob") });
            isConnected = await reply.WaitAsync(cancellationToken) is not null;
            return isConnected ? monitor : null;
        }
        catch (SocketException error)
            when (error.SocketErrorCode is SocketError.ConnectionRefused or SocketError.AddressNotAvailable)
        {
            return null;
        }
        finally
        {
            if (!isConnected)
                socket.Dispose();
        }
    }

    public async Task<string> StateAsync(CancellationToken cancellationToken) =>
        (string)(await ExecuteAsync("query-status", null, cancellationToken))!["status"]!;

    /// <summary>Returns the first state other than the given one.</summary>
    public async Task<string> WaitWhileAsync(string state, CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = _event.Next;
            if (await StateAsync(cancellationToken) is var now && now != state)
                return now;
            await PauseAsync(next, cancellationToken);
        }
    }

    /// <summary>Locks the disks and lets the guest run.</summary>
    public Task ContinueAsync(CancellationToken cancellationToken) => ExecuteAsync("cont", null, cancellationToken);

    /// <summary>Tells the switches that the guest's MAC address is on this node.</summary>
    public Task AnnounceAsync(CancellationToken cancellationToken) =>
        ExecuteAsync(
            "announce-self",
            new()
            {
                ["initial"] = 50,
                ["max"] = 550,
                ["rounds"] = 10,
                ["step"] = 100,
            },
            cancellationToken
        );

    public Task PressPowerButtonAsync(CancellationToken cancellationToken) =>
        ExecuteAsync("system_powerdown", null, cancellationToken);

    /// <summary>Begins to read the guest from a socket.</summary>
    public async Task ReceiveAsync(SafeHandle connection, CancellationToken cancellationToken)
    {
        // The disks are neither locked nor read before the guest runs, so the source can still take them back.
        await EnableAsync("late-block-activate", cancellationToken);
        await PassAsync(connection, "getfd", new() { ["fdname"] = Connection }, cancellationToken);
        await ExecuteAsync("migrate-incoming", new() { ["uri"] = $"fd:{Connection}" }, cancellationToken);
    }

    /// <summary>Sends the guest, and leaves it paused. If that fails, qemu resumes it and the cause is returned.</summary>
    public async Task<string?> SendAsync(
        SafeHandle connection,
        long bytesPerSecond,
        CancellationToken cancellationToken
    )
    {
        // A qemu of an earlier release still has the credentials with which it encrypted a migration itself.
        JsonObject parameters = new() { ["tls-creds"] = "", ["max-bandwidth"] = bytesPerSecond };
        await ExecuteAsync("migrate-set-parameters", parameters, cancellationToken);
        await EnableAsync("auto-converge", cancellationToken);
        await IncludeBitmapsAsync(cancellationToken);
        await PassAsync(connection, "getfd", new() { ["fdname"] = Connection }, cancellationToken);
        await ExecuteAsync("migrate", new() { ["uri"] = $"fd:{Connection}" }, cancellationToken);
        while (true)
        {
            var next = _event.Next;
            var progress = (await ExecuteAsync("query-migrate", null, cancellationToken))!;
            switch ((string?)progress["status"])
            {
                case "completed":
                    return await WaitWhileAsync(SwitchingOver, cancellationToken) is var state and not Sent
                        ? $"the guest is {state}"
                        : null;
                case "failed" or "cancelled":
                    return (string?)progress["error-desc"] ?? "the transfer was interrupted";
            }

            await PauseAsync(next, cancellationToken);
        }
    }

    /// <summary>Ends any migration from here, and resumes a guest that it has paused.</summary>
    public async Task TakeBackAsync(CancellationToken cancellationToken)
    {
        // A switchover to a silent target blocks all ordinary commands until its connection is cut.
        JsonObject connection = new() { ["instances"] = new JsonArray(new JsonObject { ["type"] = "migration" }) };
        await _qmp.SendAsync("yank", connection, outOfBand: true).WaitAsync(cancellationToken);
        await ExecuteAsync("migrate_cancel", null, cancellationToken);

        // A switchover replaces the state of a guest that has just crashed, which would then pass for healthy.
        if (await WaitWhileAsync(SwitchingOver, cancellationToken) == Sent)
            await ExecuteAsync(_hasCrashed ? "quit" : "cont", null, cancellationToken);
        await AnnounceAsync(cancellationToken);
    }

    /// <summary>Throws when qemu exits.</summary>
    public async Task WatchAsync(CancellationToken cancellationToken)
    {
        await Ended.WaitAsync(cancellationToken);
        throw _exited();
    }

    public async Task<JsonNode?> ExecuteAsync(
        string command,
        JsonObject? arguments,
        CancellationToken cancellationToken
    )
    {
        var reply = await _qmp.SendAsync(command, arguments).WaitAsync(cancellationToken) ?? throw _exited();
        return reply["error"] is { } error
            ? throw ResourceFailure.Of("start-failed", $"qemu failed in {command}: {(string?)error["desc"]}")
            : reply["return"];
    }

    /// <summary>Runs a command that takes a descriptor. qemu has no right to open anything itself.</summary>
    public Task<JsonNode?> PassAsync(
        SafeHandle descriptor,
        string command,
        JsonObject? arguments,
        CancellationToken cancellationToken
    ) =>
        SocketTransfer.TrySend(_stream.Socket, descriptor)
            ? ExecuteAsync(command, arguments, cancellationToken)
            : throw _exited();

    /// <summary>Runs a command whose error means that there was nothing to do.</summary>
    public Task TryExecuteAsync(string command, JsonObject? arguments, CancellationToken cancellationToken) =>
        _qmp.SendAsync(command, arguments).WaitAsync(cancellationToken);

    public async Task<JsonArray> BlockNodesAsync(CancellationToken cancellationToken) =>
        (await ExecuteAsync("query-named-block-nodes", new() { ["flat"] = true }, cancellationToken))!.AsArray();

    /// <summary>Has the next migration send the dirty bitmaps that exist only in memory.</summary>
    public async Task IncludeBitmapsAsync(CancellationToken cancellationToken)
    {
        JsonNode[] mapping =
        [
            .. from disk in GuestDisk.Parse(await BlockNodesAsync(cancellationToken))
            let bitmaps = BitmapPlan
                .ToMigrate(disk)
                .Select(JsonNode (name) => new JsonObject { ["name"] = name, ["alias"] = name })
                .ToArray()
            where bitmaps.Length > 0
            select new JsonObject
            {
                ["node-name"] = disk.Node,
                ["alias"] = disk.Node,
                ["bitmaps"] = new JsonArray(bitmaps),
            },
        ];
        if (mapping.Length > 0)
            await EnableAsync("dirty-bitmaps", cancellationToken);
        await ExecuteAsync(
            "migrate-set-parameters",
            new() { ["block-bitmap-mapping"] = new JsonArray(mapping) },
            cancellationToken
        );
    }

    public void Dispose() => _stream.Dispose();

    private Task<JsonNode?> EnableAsync(string capability, CancellationToken cancellationToken)
    {
        JsonNode[] enabled =
        [
            .. new[] { "events", capability }.Select(name => new JsonObject
            {
                ["capability"] = name,
                ["state"] = true,
            }),
        ];
        return ExecuteAsync(
            "migrate-set-capabilities",
            new() { ["capabilities"] = new JsonArray(enabled) },
            cancellationToken
        );
    }

    private async Task PauseAsync(Task nextEvent, CancellationToken cancellationToken) =>
        await await Task.WhenAny(nextEvent, Task.Delay(LongestPoll, _time, cancellationToken));

    private void OnEvent(string name)
    {
        if (name == "STOP")
            _paused.TrySetResult();
        if (name is "GUEST_PANICKED" or "WATCHDOG")
            _hasCrashed = true;
        _event.Set();
    }
}
