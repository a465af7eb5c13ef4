using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Holdfast.Cli.Tests.Fleet;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Cli.Tests.FileBackups;

/// <param name="Path">Null for the whole machine.</param>
internal sealed record BackupOrder(string? Path, params (string Key, string Value)[] Hooks)
{
    public string[] Excludes { get; init; } = [];

    /// <summary>Gets the command that runs the product, such as chroot.</summary>
    public string[] Wrapper { get; init; } = [];

    /// <summary>Gets what happens to the process while it runs.</summary>
    public Func<TestProcess, Task>? Meanwhile { get; init; }

    public bool IsKilledAtCheckpoint { get; init; }
}

/// <param name="IsAlarming">Whether the command failed, the job raises an alert, or the fleet run is a failure.</param>
/// <param name="Result">The command's errors, or the reason of the run.</param>
internal sealed record BackupReport(bool IsAlarming, string Result, string Log, long? BytesRead = null);

/// <summary>Runs the same backup through the command, a job's worker or the fleet client, each as a process.</summary>
internal sealed class BackupCaller(string caller, FleetSite site, WorkerFolder folder) : IDisposable
{
    private readonly TestMachine _machine = new(site, "holdfast");
    private JsonElement? _checkpoint;

    public TempDirectory Temp => _machine.Temp;

    public string Data => _machine.Data;

    private string[] Vault => ["--vault", folder.Vault, "--password-file", folder.PasswordFile];

    public Task<BackupReport> BackUpAsync(BackupOrder order) =>
        caller switch
        {
            "command" => RunCommandAsync(order),
            "job" => RunJobAsync(order),
            _ => RunFleetAsync(order),
        };

    public async Task<List<JsonElement>> SnapshotsAsync()
    {
        var variables = caller == "fleet" ? (await _machine.RunAsync("env")).Succeeded() : "";
        var list = $"{variables}{ProductProgram.InShell} snapshots --no-cache --json --host {_machine.Name} \"$@\"";
        var listed = await TestProcess.RunAsync("sh", ["-c", list, "sh", .. caller == "fleet" ? [] : Vault]);
        return [.. JsonElement.Parse(listed.Succeeded()).EnumerateArray()];
    }

    public void Dispose() => _machine.Dispose();

    private async Task<BackupReport> RunCommandAsync(BackupOrder order)
    {
        var options = order
            .Hooks.Select(hook => $"--{hook.Key}={hook.Value}")
            .Concat(order.Excludes.Select(pattern => $"--exclude={pattern}"));
        string[] source = ["--host", _machine.Name, order.Path ?? "--machine"];
        using var process = Start(order, ["backup", .. Vault, .. options, .. source]);
        await (order.Meanwhile?.Invoke(process) ?? Task.CompletedTask);
        var ended = await process.WaitForExitAsync();
        return new(ended.ExitCode is not (0 or 130), ended.Errors, ended.Errors);
    }

    private async Task<BackupReport> RunJobAsync(BackupOrder order)
    {
        var properties = folder.Properties([
            order.Path is { } path ? ("paths", PropertyValue.Of([path])) : ("machine", PropertyValue.Of("on")),
            ("exclude", PropertyValue.Of([.. order.Excludes])),
            .. order.Hooks.Select(hook => (hook.Key, PropertyValue.Of(hook.Value))),
        ]);
        var assignment = new JobOfTest(_machine.Name, properties).Begin("a", 1, _checkpoint).Assignment;
        using var process = Start(order, "worker", "backup");
        process.Input.WriteLine(JsonSerializer.Serialize(assignment, WorkerJson.Default.WorkerAssignment));
        await (order.Meanwhile?.Invoke(process) ?? Task.CompletedTask);
        var log = new StringBuilder();
        while (await process.ReadLineAsync() is { } line)
        {
            switch (WorkerJson.Read(Encoding.UTF8.GetBytes(line)))
            {
                case WorkerMessage.Checkpoint checkpoint when order.IsKilledAtCheckpoint:
                    _checkpoint = checkpoint.Data;
                    await process.KillAsync();
                    break;
                case WorkerMessage.Checkpoint checkpoint:
                    Answer(new(null, Granted: true, Checkpoint: checkpoint.Number));
                    break;
                case WorkerMessage.Claim claim:
                    Answer(new(claim.Snapshot, Granted: true));
                    break;
                case WorkerMessage.Log entry:
                    log.AppendLine(entry.Text);
                    break;
                case WorkerMessage.Result result:
                    return new(Alerts(result), result.Reason, $"{log}", result.Figures?.GetValueOrDefault("bytesRead"));
            }
        }

        return new(false, "", $"{log}");

        void Answer(WorkerAnswer answer) =>
            process.Input.WriteLine(JsonSerializer.Serialize(answer, WorkerJson.Default.WorkerAnswer));
    }

    private static bool Alerts(WorkerMessage.Result result)
    {
        var failed = result.Error == ErrorClass.Transient ? JobState.Waiting : JobState.Failed;
        var (state, figures) = (result.Completed ? JobState.Completed : failed, result.Figures?.ToDictionary() ?? []);
        var run = new RunInfo("1", default, state, result.Reason, "a", 1, 0, 0, null, null, result.Snapshot, figures);
        return !JobSignals.Of([new("job", null, null, [], [run])]).IsEmpty;
    }

    private async Task<BackupReport> RunFleetAsync(BackupOrder order)
    {
        if (!Directory.Exists(_machine.Home))
            await _machine.EnrollAsync(allow: true);
        var job = order.IsKilledAtCheckpoint ? _machine.Job(("bandwidth", "10MiB")) : _machine.Job(order.Hooks);
        job = order.Path is { } path ? job with { Paths = [path] } : job with { Kind = "machine", Paths = [] };
        await _machine.MakeDueAsync(job with { Exclude = order.Excludes });
        using var process = Start(order, "fleet", "run");
        await (order.Meanwhile?.Invoke(process) ?? Task.CompletedTask);
        if (order.IsKilledAtCheckpoint)
        {
            await Wait.UntilAsync(() => HasCheckpoint() || process.HasExited);
            await process.KillAsync();
            return new(false, "", "");
        }

        await process.WaitForExitAsync();
        Assert.False(HasCheckpoint());
        var (run, log) = ((await _machine.RunsAsync())[0], await site.AdminAsync("log", _machine.Name));
        var summary = log.Split('\n').LastOrDefault(line => line.Contains("bytes_read"));
        long? read = summary is null ? null : JsonElement.Parse(summary).GetProperty("bytes_read").GetInt64();
        return new(run.State is FleetRunState.Failed or FleetRunState.Incomplete, run.Reason, log, read);
    }

    /// <summary>Returns how much the checkpoint of a killed run says that it has saved.</summary>
    public long SavedBytes()
    {
        var checkpoint = _checkpoint?.GetProperty("here") ?? JsonElement.Parse(File.ReadAllText(FindCheckpoint()!));
        return checkpoint.GetProperty("savedBytes").GetInt64();
    }

    private bool HasCheckpoint() => FindCheckpoint() is not null;

    private string? FindCheckpoint() =>
        Directory
            .GetFiles(_machine.Home, "checkpoint*", SearchOption.AllDirectories)
            .FirstOrDefault(one => !Path.HasExtension(one));

    private TestProcess Start(BackupOrder order, params string[] arguments)
    {
        string[] command = [.. order.Wrapper, ProductProgram.FileName, .. ProductProgram.Arguments(arguments)];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardInput = true };
        start.WorkingDirectory = Temp.Path;
        foreach (var (name, value) in _machine.StartInfo("run").Environment)
            start.Environment[name] = value;
        return TestProcess.Start(start);
    }
}
