using System.Text.Json;
using Holdfast.Bench.Vault;
using Holdfast.Console.Tests;
using Holdfast.EndToEnd.Tests.Labs;

namespace Holdfast.Bench.WebConsole;

/// <summary>Times the pages of <c>holdfast dev</c> with a vault of 100,000 snapshots and 20 million blobs.</summary>
internal static class AgedSite
{
    private const int Snapshots = 100_000;

    /// <returns>The exit code: 1 if a median misses the target.</returns>
    public static async Task<int> RunAsync()
    {
        var directory = Directory.CreateTempSubdirectory("holdfast-bench-");
        var (vault, key) = (Path.Join(directory.FullName, "vault"), Path.Join(directory.FullName, "key"));
        Environment.SetEnvironmentVariable("XDG_CACHE_HOME", Path.Join(directory.FullName, "cache"));
        try
        {
            await File.WriteAllTextAsync(key, "bench");
            File.SetUnixFileMode(key, UnixFileMode.UserRead);
            using var cluster = new TrialCluster(Path.Join(Repository.Product, "holdfast"));
            cluster.Command("vault", "init", "--vault", vault, "--password-file", key);
            var snapshots = await AgedVault.FillAsync(vault, key, Snapshots);
            cluster.SignIn();
            await using var browser = await Chromium.StartAsync(directory.FullName);
            await using var window = await browser.OpenAsync(cluster.Address);
            await window.SignInFirstAsync(JsonElement.Parse(cluster.Command("console", "password", "--json")));
            var paths = await PageTimes.ListPagesAsync(window.Page);

            cluster.AddAgedVault("bench", vault, key, Snapshots);
            cluster.Apply(LargeSite.Policy());
            cluster.WaitFor($"snapshots/{snapshots[0]}/files?vault=bench", _ => true); // Builds the index cache.
            return await PageTimes.PrintTableAsync(window.Page, paths);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
