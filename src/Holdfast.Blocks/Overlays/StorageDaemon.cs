using System.Text.Json.Nodes;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Qemu;
using Holdfast.Linux.Files;

namespace Holdfast.Blocks.Overlays;

/// <summary>The state of a QEMU job. A failed job concludes like any other, so check its error.</summary>
internal sealed record JobStatus(string Status, long Done, long Total, string? Error)
{
    public bool IsReady => Status == "ready";

    public bool HasConcluded => Status == "concluded";
}

/// <summary>
/// A qemu-storage-daemon. It is configured only through QMP, so that no path is parsed as an option string. Commands
/// cannot be cancelled, because its state would then be unknown.
/// </summary>
internal sealed class StorageDaemon(QemuProcess process, string socket, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan ReleaseLimit = TimeSpan.FromSeconds(10);

    private int _lastName;

    public QemuProcess Process => process;

    public static async Task<StorageDaemon> StartAsync(string socket, TimeProvider time, CancellationToken token)
    {
        string[] arguments =
        [
            "--chardev=stdio,id=qmp",
            "--monitor=chardev=qmp",
            $"--nbd-server=addr.type=unix,addr.path={socket.Replace(",", ",,", StringComparison.Ordinal)}",
        ];
        return new(await QemuProcess.StartAsync(QemuProgram.StorageDaemon, arguments, time, token), socket, time);
    }

    public static JsonObject FileOptions(string path, bool isDevice = false) =>
        new() { ["driver"] = isDevice ? "host_device" : "file", ["filename"] = path };

    public static JsonObject NbdOptions(string server) =>
        new()
        {
            ["driver"] = "nbd",
            ["server"] = new JsonObject { ["type"] = "unix", ["path"] = server },
            ["read-only"] = true,
        };

    public Task<JsonNode?> ExecuteAsync(string command, JsonObject? arguments) =>
        process.ExecuteAsync(command, arguments, CancellationToken.None);

    /// <summary>Adds a block node and returns its name. It waits for the lock of a killed predecessor.</summary>
    public async Task<string> AddNodeAsync(JsonObject options)
    {
        var name = NewName("node");
        options["node-name"] = name;
        await RetryAsync("blockdev-add", options, whileErrorHas: "\" lock");
        return name;
    }

    /// <summary>Closes a node. It waits for the node's export, which QEMU removes in the background.</summary>
    public Task RemoveNodeAsync(string node) =>
        RetryAsync("blockdev-del", new() { ["node-name"] = node }, whileErrorHas: "in use");

    public Task<string> AddQcow2Async(string path, string backingNode) =>
        AddNodeAsync(
            new()
            {
                ["driver"] = "qcow2",
                ["file"] = FileOptions(path),
                ["backing"] = backingNode,
                ["discard"] = "unmap",
            }
        );

    /// <summary>Creates or replaces an empty qcow2 file, which appears only when it is complete and durable.</summary>
    public async Task CreateQcow2Async(string path, long length)
    {
        var partial = path + ".new";
        File.Delete(partial);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        await new FileStream(partial, options).DisposeAsync();

        // The backing file does not exist. Its name stops other tools from reading unchanged clusters as zeroes.
        var format = new JsonObject
        {
            ["driver"] = "qcow2",
            ["file"] = FileOptions(partial),
            ["size"] = length,
            ["cluster-size"] = ChangeBitmap.ClusterBytes,
            ["backing-file"] = "holdfast-snapshot",
            ["backing-fmt"] = "raw",
        };
        var job = await StartJobAsync("blockdev-create", new() { ["options"] = format });
        if (await DismissJobAsync(job) is { } error)
            throw new IOException(error);

        using (var file = File.OpenHandle(partial, access: FileAccess.Write))
            RandomAccess.FlushToDisk(file);
        File.Move(partial, path, overwrite: true);
        DurableFolder.Sync(Path.GetDirectoryName(path)!);
    }

    /// <summary>Exports a node under its own name and connects to it.</summary>
    public async Task<NbdClient> ExportAsync(string node, bool writable)
    {
        await ExecuteAsync(
            "block-export-add",
            new()
            {
                ["type"] = "nbd",
                ["id"] = $"export-{node}",
                ["node-name"] = node,
                ["writable"] = writable,
            }
        );
        return await NbdClient.ConnectAsync(socket, node, CancellationToken.None);
    }

    public Task UnexportAsync(string node) =>
        ExecuteAsync("block-export-del", new() { ["id"] = $"export-{node}", ["mode"] = "hard" });

    public async Task<string> StartJobAsync(string command, JsonObject arguments)
    {
        var job = NewName("job");
        arguments["job-id"] = job;
        await ExecuteAsync(command, arguments);
        return job;
    }

    public async Task<JobStatus> QueryJobAsync(string job)
    {
        var found = (await ExecuteAsync("query-jobs", null))!.AsArray().First(one => (string?)one!["id"] == job)!;
        return new(
            (string)found["status"]!,
            (long)found["current-progress"]!,
            (long)found["total-progress"]!,
            (string?)found["error"]
        );
    }

    /// <summary>Ends a block job and returns its error. Without force, a ready mirror ends with a full copy.</summary>
    public async Task<string?> CancelJobAsync(string job, bool force)
    {
        try
        {
            await ExecuteAsync("block-job-cancel", new() { ["device"] = job, ["force"] = force });
        }
        catch (HoldfastException error) when (error.Code == "qemu.command-failed")
        {
            // A job that is already failing cannot be cancelled. Its own error is the one to return.
        }

        return await DismissJobAsync(job);
    }

    public ValueTask DisposeAsync() => process.DisposeAsync();

    private async Task<string?> DismissJobAsync(string job)
    {
        JobStatus status;
        while (!(status = await QueryJobAsync(job)).HasConcluded)
            await Task.Delay(PollInterval, time);
        await ExecuteAsync("job-dismiss", new() { ["id"] = job });
        return status.Error;
    }

    private string NewName(string kind) => $"{kind}{Interlocked.Increment(ref _lastName)}";

    // QMP has no error codes, so the text is all there is.
    private async Task RetryAsync(string command, JsonObject arguments, string whileErrorHas)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            try
            {
                await ExecuteAsync(command, arguments);
                return;
            }
            catch (HoldfastException error)
                when (error.Message.Contains(whileErrorHas, StringComparison.Ordinal)
                    && time.GetElapsedTime(started) < ReleaseLimit
                )
            {
                await Task.Delay(PollInterval, time);
            }
        }
    }
}
