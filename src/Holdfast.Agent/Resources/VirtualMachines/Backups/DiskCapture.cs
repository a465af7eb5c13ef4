using System.Text.Json.Nodes;
using Holdfast.Contracts.Helpers.VirtualMachines;
using Holdfast.Linux.Network;

namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>Builds and removes the block nodes that keep a guest's disks readable as they were at one instant.</summary>
/// <remarks>
/// <code>
/// device - switch - filter - disk
///                   |    \ scratch      what the guest has overwritten since
///          NBD - view
/// </code>
/// A <c>blockdev-backup</c> job would fail the guest's write when the scratch is full; the filter ends the capture instead.
/// A filter cannot be inserted in a transaction, but one <c>blockdev-reopen</c> turns all switches with their I/O drained.
/// </remarks>
internal sealed class DiskCapture(GuestMonitor qemu, GuestFiles files, TimeProvider time)
{
    private const string ChangesBitmap = "holdfast-changes";
    private const string CreateJob = "backup-create";
    private const string Listener = "backup-listener";
    private const int BitmapGranularity = 64 << 10;

    private static readonly TimeSpan JobPoll = TimeSpan.FromMilliseconds(5);

    /// <summary>Adds the nodes of a disk. The guest's writes do not pass its filter yet.</summary>
    public async Task PrepareAsync(GuestDisk disk, BitmapPlan plan, string scratch, long limit, CancellationToken token)
    {
        await AddScratchAsync(disk, scratch, limit, token);
        await qemu.ExecuteAsync("blockdev-add", Switch(disk, disk.Node), token);
        await AttachAsync(from: disk.Node, to: NameOf("switch", disk), token);
        var filter = Node("copy-before-write", NameOf("filter", disk), disk.Node);
        filter["target"] = NameOf("scratch", disk);
        filter["on-cbw-error"] = "break-snapshot";
        await qemu.ExecuteAsync("blockdev-add", filter, token);

        // The new bitmap begins before the instant, and the old one is copied after it. Both can only have too much.
        foreach (var name in plan.Remove)
            await qemu.ExecuteAsync("block-dirty-bitmap-remove", Bitmap(disk, name), token);
        if (!plan.IsPersistent || !await TryAddPersistentAsync(disk, plan.Next, token))
            await AddBitmapAsync(disk, plan.Next, "persistent", false, token);
    }

    /// <summary>Fixes the instant, for all disks together.</summary>
    public Task BeginAsync(IEnumerable<GuestDisk> disks, CancellationToken token) =>
        ReopenAsync([.. disks.Select(disk => Switch(disk, NameOf("filter", disk)))], token);

    public async Task StartServerAsync(CancellationToken token)
    {
        using var listener = UnixSockets.ListenForOther(files.Nbd);
        await qemu.PassAsync(listener.SafeHandle, "getfd", new() { ["fdname"] = Listener }, token);
        JsonObject address = new()
        {
            ["type"] = "fd",
            ["data"] = new JsonObject { ["str"] = Listener },
        };
        await qemu.ExecuteAsync("nbd-server-start", new() { ["addr"] = address }, token);
    }

    public async Task<CapturedDisk> ExportAsync(GuestDisk disk, BitmapPlan plan, CancellationToken token)
    {
        var view = NameOf("view", disk);
        await qemu.ExecuteAsync("blockdev-add", Node("snapshot-access", view, NameOf("filter", disk)), token);
        JsonObject export = new()
        {
            ["type"] = "nbd",
            ["id"] = view,
            ["node-name"] = view,
        };
        if (plan.Base is { } basis)
        {
            await AddBitmapAsync(disk, ChangesBitmap, "disabled", true, token);
            JsonObject merge = new()
            {
                ["node"] = disk.Node,
                ["target"] = ChangesBitmap,
                ["bitmaps"] = new JsonArray((JsonNode)basis),
            };
            await qemu.ExecuteAsync("block-dirty-bitmap-merge", merge, token);
            export["bitmaps"] = new JsonArray(Bitmap(disk, ChangesBitmap));
        }

        await qemu.ExecuteAsync("block-export-add", export, token);
        return new(disk.Path, disk.Format, view, plan.Base is null ? null : $"qemu:dirty-bitmap:{ChangesBitmap}");
    }

    /// <summary>Removes whatever qemu has of a capture, also of one that an earlier agent left half built.</summary>
    public async Task RemoveAsync(CancellationToken token)
    {
        // The readers go first: without its filter, a view would show later writes.
        await qemu.TryExecuteAsync("nbd-server-stop", null, token);
        await DismissCreateJobAsync(token);
        await RemoveDescriptorsAsync(token);
        var nodes = await qemu.BlockNodesAsync(token);
        var names = nodes.Select(node => (string?)node!["node-name"]).ToHashSet();
        foreach (var disk in GuestDisk.Parse(nodes))
        {
            await DeleteAsync(NameOf("view", disk));
            if (names.Contains(NameOf("switch", disk)))
                await ReopenAsync([Switch(disk, disk.Node)], token);
            await DeleteAsync(NameOf("filter", disk));
            if (names.Contains(NameOf("switch", disk)))
                await AttachAsync(from: NameOf("switch", disk), to: disk.Node, token);
            await DeleteAsync(NameOf("switch", disk));
            await DeleteAsync(NameOf("scratch", disk));
            if (disk.Bitmaps.Any(bitmap => bitmap.Name == ChangesBitmap))
                await qemu.ExecuteAsync("block-dirty-bitmap-remove", Bitmap(disk, ChangesBitmap), token);
        }

        Task DeleteAsync(string name) =>
            names.Contains(name)
                ? qemu.ExecuteAsync("blockdev-del", new() { ["node-name"] = name }, token)
                : Task.CompletedTask;
    }

    private static string NameOf(string part, GuestDisk disk) => $"backup-{part}-{disk.Node}";

    private static JsonObject Switch(GuestDisk disk, string to) => Node("raw", NameOf("switch", disk), to);

    private static JsonObject Node(string driver, string name, string child) =>
        new()
        {
            ["driver"] = driver,
            ["node-name"] = name,
            ["file"] = child,
            ["discard"] = "unmap",
        };

    private static JsonObject Bitmap(GuestDisk disk, string name) => new() { ["node"] = disk.Node, ["name"] = name };

    private static JsonObject FileNode(string path) =>
        new()
        {
            ["driver"] = "file",
            ["filename"] = path,
            ["locking"] = "off",
        };

    private Task<JsonNode?> ReopenAsync(JsonNode[] switches, CancellationToken token) =>
        qemu.ExecuteAsync("blockdev-reopen", new() { ["options"] = new JsonArray(switches) }, token);

    private Task<JsonNode?> AddBitmapAsync(
        GuestDisk disk,
        string name,
        string flag,
        bool value,
        CancellationToken token
    )
    {
        var bitmap = Bitmap(disk, name);
        (bitmap["granularity"], bitmap[flag]) = (BitmapGranularity, value);
        return qemu.ExecuteAsync("block-dirty-bitmap-add", bitmap, token);
    }

    private async Task<bool> TryAddPersistentAsync(GuestDisk disk, string name, CancellationToken token)
    {
        try
        {
            await AddBitmapAsync(disk, name, "persistent", true, token);
            return true;
        }
        catch (HoldfastException)
        {
            return false; // qcow2 version 2 cannot store one.
        }
    }

    private async Task AttachAsync(string from, string to, CancellationToken token)
    {
        foreach (var drive in (await qemu.ExecuteAsync("query-block", null, token))!.AsArray())
        {
            if ((string?)drive!["inserted"]?["node-name"] != from)
                continue;
            JsonObject property = new()
            {
                ["path"] = (string?)drive["qdev"],
                ["property"] = "drive",
                ["value"] = to,
            };
            await qemu.ExecuteAsync("qom-set", property, token);
        }
    }

    // The file is deleted once qemu has it open, so its space is released however the capture ends.
    private async Task AddScratchAsync(GuestDisk disk, string path, long limit, CancellationToken token)
    {
        try
        {
            using var file = File.OpenHandle(path, FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite);
            var passed = $"/dev/fdset/{(await qemu.PassAsync(file, "add-fd", null, token))!["fdset-id"]}";
            JsonObject format = new()
            {
                ["driver"] = "qcow2",
                ["file"] = FileNode(passed),
                ["size"] = disk.Length,
            };
            format["file"]!["cache"] = new JsonObject { ["no-flush"] = true };
            await qemu.ExecuteAsync("blockdev-create", new() { ["job-id"] = CreateJob, ["options"] = format }, token);
            if (await DismissCreateJobAsync(token) is { } error)
                throw new IOException($"{path} cannot be created: {error}");
            RandomAccess.SetLength(file, limit);
            JsonObject scratch = new()
            {
                ["driver"] = "qcow2",
                ["node-name"] = NameOf("scratch", disk),
                ["cache"] = new JsonObject { ["no-flush"] = true },
                ["file"] = new JsonObject
                {
                    ["driver"] = "raw",
                    ["size"] = limit,
                    ["file"] = FileNode(passed),
                },
            };
            await qemu.ExecuteAsync("blockdev-add", scratch, token);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private async Task RemoveDescriptorsAsync(CancellationToken token)
    {
        foreach (var set in (await qemu.ExecuteAsync("query-fdsets", null, token))!.AsArray())
            await qemu.TryExecuteAsync("remove-fd", new() { ["fdset-id"] = (long)set!["fdset-id"]! }, token);
    }

    /// <summary>Waits for the job, if there is one, and returns its error.</summary>
    private async Task<string?> DismissCreateJobAsync(CancellationToken token)
    {
        while (true)
        {
            var jobs = (await qemu.ExecuteAsync("query-jobs", null, token))!.AsArray();
            if (jobs.FirstOrDefault(one => (string?)one!["id"] == CreateJob) is not { } job)
                return null;
            if ((string?)job["status"] == "concluded")
            {
                await qemu.ExecuteAsync("job-dismiss", new() { ["id"] = CreateJob }, token);
                return (string?)job["error"];
            }

            await Task.Delay(JobPoll, time, token);
        }
    }
}
