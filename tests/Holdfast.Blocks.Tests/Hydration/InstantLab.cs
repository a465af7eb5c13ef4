using Holdfast.Blocks.Tests.Support;
using Holdfast.Contracts.Recoveries;
using Holdfast.Vault.Locks;

namespace Holdfast.Blocks.Tests.Hydration;

/// <summary>A source directory, its backup, and instant restores of it by the real program.</summary>
internal sealed class InstantLab(Workspace workspace) : IDisposable
{
    public const string Paused = "0";
    public const string Unlimited = "100G";

    public Workspace Workspace => workspace;

    public string Source { get; } = Directory.CreateDirectory(workspace["source"]).FullName;

    public string Target { get; set; } = workspace["target"];

    public string Hidden => Path.Join(Target, ".holdfast-instant");

    public string[] Command => ["restore", $"latest:{Source}", "--target", Target, "--instant"];

    /// <summary>Creates one with a file of random bytes for each size, named f0, f1 and so on.</summary>
    public static async Task<InstantLab> CreateAsync(params int[] sizes)
    {
        var lab = new InstantLab(await Workspace.CreateAsync());
        foreach (var (index, size) in sizes.Index())
            await File.WriteAllBytesAsync(Path.Join(lab.Source, $"f{index}"), Bytes(new(index), size));
        return lab;
    }

    public static async Task<InstantLab> BackedUpAsync(params int[] sizes)
    {
        var lab = await CreateAsync(sizes);
        await lab.Workspace.BackUpAsync(lab.Source);
        return lab;
    }

    public static byte[] Bytes(Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    public static string[] Names(string directory) =>
        [.. new DirectoryInfo(directory).EnumerateFileSystemInfos().Select(entry => entry.Name).Order()];

    public async Task<TestProcess> StartAsync(string rate, params string[] more)
    {
        var server = workspace.StartHoldfast([.. Command, "--foreground", "--hydration-rate", rate, .. more]);
        await server.WaitForOutputAsync("is ready");
        return server;
    }

    public async Task<RecoveryStatus> StatusAsync() => Assert.Single(await workspace.Control.ListAsync(default));

    public Task HydratedAsync() =>
        Wait.ForDataAsync(async () => (await StatusAsync()).Progress!.IsComplete, "the end of hydration");

    public Task ProblemAsync(string code) =>
        Wait.UntilAsync(async () => (await StatusAsync()).Problems.Any(problem => problem.Code == code), code);

    /// <summary>Waits for the end of hydration and stops the server, which moves the files into place.</summary>
    public async Task FinishAsync(TestProcess server)
    {
        await HydratedAsync();
        Assert.Empty((await StatusAsync()).Problems);
        (await server.StopAsync()).Succeeded();
        Assert.False(Directory.Exists(Hidden));
    }

    public async Task<int> CountPinsAsync()
    {
        await using var vault = await workspace.OpenVaultAsync();
        return (await SnapshotPins.ListAsync(vault, default)).Count;
    }

    /// <summary>Runs a script in which $1 is the source and $2 the target.</summary>
    public async Task<string> ShellAsync(string script) =>
        (await workspace.RunAsync("sh", "-ec", script, "sh", Source, Target)).Succeeded();

    public Task AssertSameContentAsync() => ShellAsync("""diff -r --no-dereference "$1" "$2" """);

    public void Dispose() => workspace.Dispose();
}
