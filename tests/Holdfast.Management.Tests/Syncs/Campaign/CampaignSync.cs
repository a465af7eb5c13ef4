using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Syncs.Campaign;

/// <summary>A sync on <c>holdfast dev</c>, operated with the commands of the guide and judged by the record.</summary>
internal sealed class CampaignSync(DevService dev, string name, EditRecord record, Action<string> log)
    : IAsyncDisposable
{
    private static readonly TimeSpan SettleLimit = TimeSpan.FromSeconds(60);

    private readonly TempDirectory _directory = new("hfm-campaign");
    private string? _node;
    private bool _isStopped;
    private int _paths;
    private int _settles;

    public SyncSetup Setup { get; private set; } = new([]);

    public bool IsPaused { get; private set; }

    public string NewPath() => _directory[$"path{++_paths}"];

    public CampaignFolder NewFolder()
    {
        var path = NewPath();
        TestProcess.Run("chmod", "755", _directory.Path).Succeeded();
        TestProcess.Run("install", "-d", "-o", "nobody", path).Succeeded();
        return new($"folder{_paths}", path);
    }

    /// <summary>Applies a set-up. If an account cannot open the state, it does what the refusal says.</summary>
    public async Task ApplyAsync(SyncSetup setup)
    {
        _node ??= (await dev.Admin.GetAsync("cluster")).Text("answeredBy");
        var file = _directory["sync.yaml"];
        await File.WriteAllTextAsync(file, setup.Document(name, _node!));

        // A source would not be refused, but leave an index in root's cache directory.
        if (setup.Rule != SyncSetup.MultiWay && !Setup.Folders.Contains(setup.Source))
            setup.Source.GiveStateTo(setup.User);
        Adopt(setup);
        var applied = await dev.TryAsync(["apply", "-f", file]);
        if (applied.ExitCode != 0 && SyncRefusals.OwnerChanges(applied.Errors) is [_, ..] commands)
        {
            log($"   refused until the state of {commands.Count} endpoints has another owner");
            await WhileStoppedAsync(async () =>
            {
                // The sync may have written more state since the refusal.
                foreach (var command in SyncRefusals.OwnerChanges(await dev.RunAsync(2, ["apply", "-f", file])))
                    TestProcess.Run("sh", "-c", command).Succeeded();
                if (setup.Rule != SyncSetup.MultiWay)
                    setup.Source.GiveStateTo(setup.User);
                applied = await dev.TryAsync(["apply", "-f", file]);
            });
        }

        applied.Succeeded();
        if (applied.Errors.Length > 0)
            log($"   {applied.Errors.TrimEnd()}");
        if (!_isStopped)
            await WaitForWorkersAsync();
    }

    /// <summary>Records which folders are at the endpoints, before the sync can see them.</summary>
    public void Adopt(SyncSetup setup)
    {
        Setup = setup;
        setup.Folders.ForEach(folder => folder.IsRotatedOut = false);
        record.ApplyRule(setup);
    }

    public async Task DeleteAsync()
    {
        await dev.RunAsync(0, ["sync", "delete", name, "--yes"]);
        await Wait.UntilAsync(async () => !await ExistsAsync());
        (Setup, IsPaused) = (new([]), false);
    }

    public async Task PauseAsync()
    {
        await dev.RunAsync(0, ["sync", "pause", name]);
        await SyncFolders.WaitForPauseAsync(dev.Admin, name);
        IsPaused = true;
    }

    public async Task ResumeAsync()
    {
        if (IsPaused)
            await dev.RunAsync(0, ["sync", "resume", name]);
        IsPaused = false;
    }

    /// <summary>Releases the folders, as before a disk is unmounted.</summary>
    public async Task WhileStoppedAsync(Func<Task> work)
    {
        var exists = await ExistsAsync();
        if (exists)
            await SyncFolders.StopAsync(dev, name, _directory.Path);
        _isStopped = exists;
        await work();
        _isStopped = false;
        if (exists)
            await dev.RunAsync(0, ["role", "start", name]);
        await WaitForWorkersAsync();
    }

    /// <summary>Answers holds until the sync has caught up, and then compares the folders with the record.</summary>
    public async Task SettleAsync()
    {
        if (!IsPaused)
        {
            // Folders that are already equal do not show that the sync runs.
            Setup.Source.Write($"marker{++_settles}", "marker");
            var (clock, state) = (Stopwatch.StartNew(), default(JsonElement));
            List<string> left = [];
            await Wait.UntilAsync(async () =>
            {
                state = (await dev.Admin.GetAsync($"syncs/{name}")).GetProperty("sync");
                if (state.Text("state") == "held")
                    await DecideAsync(state.GetProperty("held"));
                left = state.Text("state") == "idle" ? Setup.Differences() : ["It is not idle."];
                return left.Count == 0 || clock.Elapsed > SettleLimit;
            });
            Require(left, $"The sync did not catch up: {state}");
            record.Synced(Setup);
        }

        Require(record.Losses(), "Edits were lost");
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (await ExistsAsync())
                await DeleteAsync();
        }
        finally
        {
            _directory.Dispose();
        }
    }

    private static List<JsonElement> Endpoints(JsonElement sync) => [.. sync.GetProperty("endpoints").EnumerateArray()];

    private static void Require(List<string> problems, string what)
    {
        if (problems.Count > 0)
            throw new SafetyViolationException($"{what}\n{string.Join('\n', problems)}");
    }

    /// <summary>Confirms what a one-way rule declares, and what cannot be rejected. Other holds take turns.</summary>
    private async Task DecideAsync(JsonElement held)
    {
        List<string> files = [.. held.GetProperty("paths").EnumerateArray().Select(path => path.GetString()!)];
        var isListed =
            held.GetProperty("deletions").GetInt64() + held.GetProperty("overwrites").GetInt64() <= files.Count;
        var confirms =
            Setup.Rule != SyncSetup.MultiWay
            || !held.GetProperty("canReject").GetBoolean()
            || (isListed && _settles % 2 == 0);
        if (confirms && Setup.Rule == SyncSetup.MultiWay)
            record.Confirmed(files, Setup.Endpoints.Single(one => one.Name == held.Text("source")).Folder);

        var verb = confirms ? "confirm" : "reject";
        log($"   {verb}: {held.Text("message")}");
        using var answer = await dev.Admin.SendAsync(
            HttpMethod.Post,
            $"syncs/{name}/{verb}",
            new { id = held.Text("id") }
        );

        // The hold may have ended or grown since it was read.
        Assert.True(answer.IsSuccessStatusCode || answer.StatusCode == HttpStatusCode.Conflict, $"{answer}");
        await Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System);
    }

    private async Task<bool> ExistsAsync()
    {
        using var answer = await dev.Admin.SendAsync(HttpMethod.Get, $"roles/{name}");
        return answer.StatusCode != HttpStatusCode.NotFound;
    }

    // A worker is available only with the present configuration, so the former one syncs nothing more.
    private Task<JsonElement> WaitForWorkersAsync() =>
        dev.Admin.WaitForAsync($"syncs/{name}", detail =>
            Endpoints(detail.GetProperty("sync")).All(endpoint => endpoint.GetProperty("available").GetBoolean())
        );
}
