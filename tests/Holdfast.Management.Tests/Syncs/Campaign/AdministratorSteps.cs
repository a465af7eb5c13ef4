namespace Holdfast.Management.Tests.Syncs.Campaign;

/// <summary>
/// Chooses and performs an administrator's steps, and the users' edits between them. No choice depends on what the sync
/// has done, so a seed always gives the same steps.
/// </summary>
internal sealed class AdministratorSteps(CampaignSync sync, EditRecord record, Random random, Action<string> log)
{
    private static readonly string[] EndpointNames = ["hq", "branch", "depot"];
    private static readonly string[] Rules = [SyncSetup.Mirror, SyncSetup.Copy, SyncSetup.NewerOnly];
    private static readonly string[] Reports = [.. Enumerable.Range(1, 24).Select(number => $"reports/{number}.txt")];
    private static readonly string[] Documents = [.. Enumerable.Range(1, 16).Select(number => $"doc{number}.txt")];
    private static readonly string[] Edited = [.. Documents, "new1.txt", "new2.txt", "draft1.tmp", "draft2.tmp"];

    /// <summary>The folders outside the sync, with the endpoint at which each was last.</summary>
    private readonly List<(string Name, CampaignFolder Folder)> _spares = [];
    private readonly Dictionary<CampaignFolder, string> _backups = [];
    private Func<Task>? _previous;
    private int _number;

    private SyncSetup Setup => sync.Setup;

    public async Task BeginAsync()
    {
        var setup = new SyncSetup([.. EndpointNames.Select(name => (name, sync.NewFolder()))]);
        foreach (var file in Reports.Concat(Documents))
            record.Write(setup.Source, file, isSynced: false);
        await sync.ApplyAsync(setup);
        await sync.SettleAsync();
        setup.Folders.ForEach(BackUp);
    }

    /// <summary>Edits files, and performs a step without waiting for the sync. It may repeat the last kind.</summary>
    public async Task PerformAsync(int number)
    {
        _number = number;
        Func<Task>[] steps =
        [
            RemoveOrAddAsync,
            RemoveOrAddAsync,
            RecreateAsync,
            RestoreFolderAsync,
            RestoreFilesAsync,
            SwapAsync,
            ChangePathAsync,
            ChangeRuleAsync,
            ChangeFilterAsync,
            ChangeAccountAsync,
            PauseOrResumeAsync,
        ];
        _previous =
            sync.IsPaused && OneIn(2) ? PauseOrResumeAsync
            : _previous is not null && OneIn(4) ? _previous
            : Pick(steps);
        EditInside();
        _spares.ForEach(spare => EditOutside(spare.Folder));
        await _previous();
    }

    private Task RemoveOrAddAsync()
    {
        if (EndpointNames.Except(Setup.Endpoints.Select(one => one.Name)).FirstOrDefault() is { } missing)
        {
            var folder = TakeSpare(missing, prefersFormer: !OneIn(5));
            Log($"add endpoint {missing} with {folder}");
            return sync.ApplyAsync(Setup with { Endpoints = Setup.Endpoints.Add((missing, folder)) });
        }

        var removed = Pick(Setup.Endpoints);
        Log($"remove endpoint {removed.Name} with {removed.Folder}");
        _spares.Add(removed);
        return sync.ApplyAsync(Setup with { Endpoints = Setup.Endpoints.Remove(removed) });
    }

    private async Task RecreateAsync()
    {
        var setup = Setup;
        Log("delete the sync, tidy a folder, and create the sync again");
        await sync.DeleteAsync();
        EditOutside(Pick(setup.Folders));
        await sync.ApplyAsync(setup);
    }

    private Task RestoreFolderAsync()
    {
        var folder = Pick(Setup.Folders);
        Log($"restore {folder} with its state from an earlier backup");
        return sync.WhileStoppedAsync(() =>
        {
            var backup = _backups[folder];
            BackUp(folder);
            Directory.Delete(folder.Path, recursive: true);
            TestProcess.Run("cp", "-a", backup, folder.Path).Succeeded();
            folder.GiveStateTo(Setup.User);
            record.Restored(folder, _ => true);
            record.ApplyRule(Setup);
            return Task.CompletedTask;
        });
    }

    private async Task RestoreFilesAsync()
    {
        var (folder, pauses, backup) = (Pick(Setup.Folders), OneIn(2), sync.NewPath());
        Log($"rewrite the reports, and restore them in {folder} while the sync {(pauses ? "is paused" : "runs")}");
        await sync.ResumeAsync();
        await sync.SettleAsync();

        // The source may be a folder that never had them.
        await WriteReportsAsync(Reports.Where(file => Setup.Source.Read(file) is null));
        TestProcess.Run("cp", "-a", folder["reports"], backup).Succeeded();
        await WriteReportsAsync(Reports);
        if (pauses)
            await sync.PauseAsync();
        TestProcess.Run("cp", "-a", $"{backup}/.", folder["reports"]).Succeeded();
        record.Restored(folder, Reports.Contains);
        record.ApplyRule(Setup);
        await sync.ResumeAsync();
    }

    private Task SwapAsync()
    {
        var endpoint = random.Next(Setup.Endpoints.Count);
        var (name, old) = Setup.Endpoints[endpoint];
        var disk = TakeSpare(name, prefersFormer: !OneIn(3));
        Log($"swap {old} for {disk} at endpoint {name}");
        return sync.WhileStoppedAsync(() =>
        {
            var mountPoint = old.Path;
            old.MoveTo(sync.NewPath());
            old.IsRotatedOut = true;
            _spares.Add((name, old));
            disk.MoveTo(mountPoint);
            disk.GiveStateTo(Setup.User);
            sync.Adopt(Setup.With(endpoint, disk));
            return Task.CompletedTask;
        });
    }

    private Task ChangePathAsync()
    {
        var endpoint = random.Next(Setup.Endpoints.Count);
        var (name, old) = Setup.Endpoints[endpoint];
        if (OneIn(3))
        {
            Log($"move {old}, and change the path of endpoint {name}");
            return sync.WhileStoppedAsync(() =>
            {
                old.MoveTo(sync.NewPath());
                return sync.ApplyAsync(Setup);
            });
        }

        var folder = TakeSpare(name, prefersFormer: !OneIn(3));
        Log($"change the path of endpoint {name} from {old} to {folder}");
        _spares.Add((name, old));
        return sync.ApplyAsync(Setup.With(endpoint, folder));
    }

    private Task ChangeRuleAsync()
    {
        var rule = Setup.Rule != SyncSetup.MultiWay && !OneIn(3) ? SyncSetup.MultiWay : Pick(Rules);
        var source = Pick(Setup.Endpoints);
        Log($"change the rule to {rule}, with {source.Name} first");
        return sync.ApplyAsync(
            Setup with
            {
                Rule = rule,
                Endpoints = Setup.Endpoints.Remove(source).Insert(0, source),
            }
        );
    }

    private Task ChangeFilterAsync()
    {
        Log(Setup.ExcludesTemporary ? "stop excluding *.tmp" : "exclude *.tmp");
        return sync.ApplyAsync(Setup with { ExcludesTemporary = !Setup.ExcludesTemporary });
    }

    private Task ChangeAccountAsync()
    {
        var user = Setup.User == "root" ? "nobody" : "root";
        Log($"change the account to {user}");
        return sync.ApplyAsync(Setup with { User = user });
    }

    private Task PauseOrResumeAsync()
    {
        Log(sync.IsPaused ? "resume" : "pause");
        return sync.IsPaused ? sync.ResumeAsync() : sync.PauseAsync();
    }

    /// <summary>Returns the last folder of an endpoint, or a new one that is empty or has unrelated files.</summary>
    private CampaignFolder TakeSpare(string endpoint, bool prefersFormer)
    {
        if (prefersFormer && _spares.FindLastIndex(spare => spare.Name == endpoint) is >= 0 and var index)
        {
            var former = _spares[index].Folder;
            _spares.RemoveAt(index);
            return former;
        }

        var folder = sync.NewFolder();
        string[] unrelated = [.. Documents[..2], .. Enumerable.Range(1, 20).Select(number => $"{folder}-{number}.txt")];
        foreach (var file in OneIn(2) ? unrelated : [])
            record.Write(folder, file, isSynced: false);
        BackUp(folder);
        return folder;
    }

    private void EditInside()
    {
        var files = Edited.ToArray();
        random.Shuffle(files);

        // The first file is edited twice, which is a conflict unless the sync is faster.
        foreach (var file in files[..3].Prepend(files[0]))
            record.Write(Pick(Setup.Folders), file, isSynced: true);
        if (OneIn(3))
            record.Delete(Pick(Setup.Folders), files[3], isSynced: true);
        record.ApplyRule(Setup);
    }

    private void EditOutside(CampaignFolder folder)
    {
        record.Write(folder, Pick(Edited), folder.IsRotatedOut);
        record.Delete(folder, Pick(Documents), folder.IsRotatedOut);
        record.Delete(folder, Pick(Documents), folder.IsRotatedOut);
    }

    private Task WriteReportsAsync(IEnumerable<string> files)
    {
        foreach (var file in files)
            record.Write(Setup.Source, file, isSynced: true);
        record.ApplyRule(Setup);
        return sync.SettleAsync();
    }

    // Files in .holdfast come and go while the sync runs, as they do during a real backup.
    private void BackUp(CampaignFolder folder) =>
        TestProcess.Run("cp", "-a", folder.Path, _backups[folder] = sync.NewPath());

    private void Log(string step) => log($"{_number}. {step} ({TimeProvider.System.GetUtcNow():HH:mm:ss})");

    private bool OneIn(int count) => random.Next(count) == 0;

    private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];
}
