using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Tests.Files;

/// <summary>A vault, and a directory <c>data</c> that holds the file <c>a</c>.</summary>
public abstract class FileCommandTest : IAsyncLifetime
{
    protected ScratchVault Scratch { get; private set; } = null!;

    protected string Data => Scratch["data"];

    public async Task InitializeAsync()
    {
        Scratch = await ScratchVault.MakeAsync();
        Scratch.Write("data/a", "one");
    }

    public Task DisposeAsync()
    {
        // .NET cannot remove names that are not UTF-8.
        Scratch.Run("find", Scratch.Folder, "-mindepth", "1", "-delete");
        Scratch.Dispose();
        return Task.CompletedTask;
    }

    protected string[] FilesIn(string directory) =>
        [
            .. Directory
                .EnumerateFiles(Scratch[directory], "*", SearchOption.AllDirectories)
                .Select(path => Path.GetRelativePath(Scratch[directory], path))
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Runs real processes, for what depends on the working directory or on raw arguments.</summary>
    protected Task<string> ShellAsync(string script) =>
        ProductShell.RunAsync($"export HOLDFAST_VAULT=$PWD/vault HOLDFAST_PASSWORD=secret\n{script}", Scratch.Folder);

    /// <summary>Backs up, and rewrites the snapshot as another machine or job would have saved it.</summary>
    /// <returns>Its short ID.</returns>
    protected async Task<string> BackUpAsync(string path, Func<Snapshot, Snapshot>? change = null)
    {
        await SucceedsAsync("backup", path);
        using var password = new VaultPassword("secret");
        await using var vault = await VaultRepository.OpenAsync(new DirectoryBackend(Scratch.Vault), password, default);
        var saved = (await SnapshotFiles.ListAsync(vault, null, default))[^1];
        return (await SnapshotFiles.ReplaceAsync(vault, saved, change?.Invoke(saved) ?? saved, default)).ShortId;
    }

    private protected async Task<Ran> SucceedsAsync(params string[] arguments)
    {
        var ran = await Scratch.RunAsync(arguments);
        Assert.True(ran.Exit == 0, ran.Error);
        return ran;
    }

    private protected async Task<Ran> FailsAsync(string code, params string[] arguments)
    {
        var ran = await Scratch.RunAsync(arguments);
        Assert.Contains($"[{code}]", ran.Error, StringComparison.Ordinal);
        Assert.NotEqual(0, ran.Exit);
        return ran;
    }
}
