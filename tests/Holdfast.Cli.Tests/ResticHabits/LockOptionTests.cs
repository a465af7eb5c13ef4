using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Cli.Tests.ResticHabits;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class LockOptionTests : ResticHabitTest
{
    [Fact]
    public async Task No_lock_reads_beside_a_prune_and_is_refused_by_whatever_writes()
    {
        await SucceedsAsync("backup", Data);
        await ScratchVault.InitAsync(Scratch["other"]);
        Directory.CreateDirectory(Scratch["mounted"]);
        string[][] readers =
        [
            ["ls", "latest"],
            ["check"],
            ["restore", "latest", "-t", Scratch["out"]],
            ["forget", "latest", "--prune", "--dry-run"],
            ["prune", "--dry-run"],
        ];
        string[][] writers =
        [
            ["backup", Data],
            ["forget", "latest"],
            ["prune"],
            ["tag", "--add", "x"],
            ["vault", "repair", "index", "--apply"],
            ["database", "log", "orders", "--spool", Data],
            ["database", "restore", "orders", "--target", Scratch["db"], "--replace-source"],
            ["mount", "--snapshot", "latest", "--state", Scratch["state"], Scratch["mounted"]],
        ];

        await WhileLockedAsync(async () =>
        {
            foreach (var command in readers)
                await SucceedsAsync([.. command, "--no-lock"]);
            var password = Scratch.Write("password", "secret");
            await FailsAsync(
                "lock.held",
                "copy",
                "--no-lock",
                "--from-repo",
                Scratch["other"],
                "--from-password-file",
                password
            );
        });
        foreach (var command in writers)
            await FailsAsync("lock.required", [.. command, "--no-lock"]);

        Assert.Equal(1, SnapshotCount);
    }

    [Fact]
    public async Task Retry_lock_waits_before_the_pre_command_and_then_backs_up()
    {
        using var output = new WaitWatcher();
        Task<Ran>? backup = null;

        await WhileLockedAsync(async () =>
        {
            await FailsAsync("lock.held", "prune", "--retry-lock", "50ms");
            backup = CommandLineRun.OfAsync(
                ["-r", Scratch.Vault, "--retry-lock", "5m", "backup", "--pre-command", $"touch {Scratch["ran"]}", Data],
                output: output,
                environment: name => name == "RESTIC_PASSWORD" ? "secret" : null
            );
            Assert.Same(output.Waiting.Task, await Task.WhenAny(output.Waiting.Task, backup));
            Assert.False(File.Exists(Scratch["ran"]));
        });

        Assert.Equal(0, (await backup!).Exit);
        Assert.True(File.Exists(Scratch["ran"]));
        Assert.Equal(1, SnapshotCount);
        Assert.Empty(FilesIn("vault/locks"));
    }

    private async Task WhileLockedAsync(Func<Task> action)
    {
        using var password = new VaultPassword("secret");
        await using var backend = new DirectoryBackend(Scratch.Vault);
        await using var vault = await VaultRepository.OpenAsync(backend, password, default);
        await using var pruning = await VaultLock.ExcludeAsync(vault, TimeProvider.System, default);
        await action();
    }

    private sealed class WaitWatcher : StringWriter
    {
        public TaskCompletionSource Waiting { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override void WriteLine(string? value)
        {
            if (value?.Contains("Waiting up to 5m", StringComparison.Ordinal) == true)
                Waiting.TrySetResult();
        }
    }
}
