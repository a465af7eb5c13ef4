namespace Holdfast.Management.Tests.Service;

/// <summary>The two directories of a sync under test, with the endpoints <c>hq</c> and <c>branch</c>.</summary>
internal sealed class SyncFolders : IDisposable
{
    /// <summary>Enough files for the brake.</summary>
    public const int Reports = 30;

    private readonly TempDirectory _directory = new("hfm-sync");

    public SyncFolders()
    {
        Directory.CreateDirectory(Hq("reports"));
        Directory.CreateDirectory(Branch());
        for (var index = 0; index < Reports; index++)
            File.WriteAllText(Hq($"reports/{index}.txt"), $"report {index}");
        File.WriteAllText(Hq("plan.txt"), "first");
    }

    public string Root => _directory.Path;

    public string Hq(string path = "") => Path.Join(Root, "hq", path);

    public string Branch(string path = "") => Path.Join(Root, "branch", path);

    /// <summary>Removes most files of <c>hq</c> in one step, so that the brake sees all deletions together.</summary>
    public void RemoveReports() => Directory.Move(Hq("reports"), Path.Join(Root, $"removed-{Guid.NewGuid()}"));

    /// <summary>Waits until a paused sync's session has ended.</summary>
    public static Task WaitForPauseAsync(ApiClient api, string sync) =>
        api.WaitForAsync($"syncs/{sync}", detail =>
            detail.GetProperty("sync") is var info
            && info.Text("state") == "paused"
            && !info.GetProperty("endpoints").EnumerateArray().Any(one => one.GetProperty("connected").GetBoolean())
        );

    /// <summary>Stops a sync, and waits until its workers have closed everything in a directory.</summary>
    public static async Task StopAsync(DevService dev, string sync, string directory)
    {
        await dev.RunAsync(0, ["role", "stop", sync, "--yes", "--wait"]);
        const string ListOpenFiles = "find /proc/[0-9]*/fd -lname \"$0/*\"";
        await Wait.UntilAsync(() => TestProcess.Run("sh", "-c", ListOpenFiles, directory).Output.Length == 0);
    }

    /// <summary>Waits until a file has this content, or is gone if that is null.</summary>
    public static Task WaitForAsync(string file, string? content) =>
        Safety.CheckAsync(() =>
            Wait.ForValueAsync(() => Task.FromResult(Read(file)), found => found == content, $"'{content}' in {file}")
        );

    public void Dispose() => _directory.Dispose();

    private static string? Read(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
