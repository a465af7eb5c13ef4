using Holdfast.Protection.Databases.Files;
using Holdfast.Protection.Databases.Files.Sqlite;
using static Holdfast.Protection.Tests.Databases.SqliteLab;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class SqliteFileBackupTests
{
    // The small cache makes SQLite write pages before the commit.
    private const string OpenTransaction = $"pragma cache_size = 2; begin; update t set v = randomblob(500); {AddRows}";

    [Theory, Slow]
    [InlineData("wal")]
    [InlineData("delete")]
    [InlineData("persist")]
    public async Task Every_backup_under_writes_is_one_sound_file(string mode)
    {
        await using var lab = await CreateAsync(mode);
        await lab.RunAsync("pragma wal_autocheckpoint = 10");
        await lab.RunAsync("insert into t select randomblob(500) from generate_series(1, 9900)");
        const string Update = "update t set v = randomblob(500) where rowid = (select abs(random() % 10000));";
        for (var round = 0; round < 8; round++)
        {
            var backup = lab.BackUpAsync();
            while (!backup.IsCompleted)
                await lab.RunAsync(string.Concat(Enumerable.Repeat(Update, 300)));
            var copy = await lab.RestoreAsync(await backup);

            Assert.Equal(("app.db", "ok 10000"), (Names(copy), Check(copy)));
            Assert.Empty((await backup).ChangedFiles);
        }
    }

    [Theory]
    [InlineData("wal", true)]
    [InlineData("delete", false)]
    public async Task The_read_lock_keeps_the_main_file_unchanged_and_admits_commits_to_a_wal(string mode, bool commits)
    {
        await using var lab = await CreateAsync(mode);
        using var file = SqliteFiles.TryOpen(lab.Database)!;
        using var readLock = new SqliteReadLock(file, lab.Database);
        await readLock.TryTakeAsync(TimeSpan.FromMinutes(1), TimeProvider.System, default);
        var before = await File.ReadAllBytesAsync(lab.Database);

        var writer = await TestProcess.RunAsync("sqlite3", lab.Database, $"{AddRows}; pragma wal_checkpoint");

        Assert.Equal(commits, writer.ExitCode == 0);
        Assert.Equal(before, await File.ReadAllBytesAsync(lab.Database));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/app.db")]
    public async Task A_commit_that_is_only_in_the_wal_is_in_the_next_backup(string source)
    {
        await using var lab = await CreateAsync("wal");
        var request = FileBackupLab.Request(lab.Folder + source);
        await lab.RunAsync("pragma wal_checkpoint(truncate)");
        var first = await lab.BackUpAsync(request);
        await lab.RunAsync($"{AddRows}; {OpenTransaction}");

        var second = await lab.BackUpAsync(request with { Parent = first.Tree });
        var third = await lab.BackUpAsync(request with { Parent = second.Tree });

        var copy = await lab.RestoreAsync(third);
        Assert.Equal(("app.db", "ok 200", 0L), (Names(copy), Check(copy), third.Counts.ReadBytes));
    }

    [Theory]
    [InlineData(512)]
    [InlineData(65536)]
    public async Task The_copy_has_the_bytes_that_a_checkpoint_leaves(int pageBytes)
    {
        await using var lab = await CreateAsync("delete");
        await lab.RunAsync($"pragma page_size = {pageBytes}; vacuum; pragma journal_mode = wal; {AddRows}");
        await lab.RunAsync("pragma wal_checkpoint; delete from t where rowid > 20; vacuum");

        var copy = await lab.RestoreAsync(await lab.BackUpAsync());

        await lab.RunAsync("pragma wal_checkpoint(truncate)");
        Assert.Equal(await File.ReadAllBytesAsync(lab.Database), await File.ReadAllBytesAsync($"{copy}/app.db"));
    }

    [Fact]
    public async Task A_transaction_with_a_torn_frame_is_left_out()
    {
        await using var lab = await CreateAsync("wal");
        await lab.RunAsync(AddRows);
        await lab.Program.KillAsync();
        var wal = await File.ReadAllBytesAsync($"{lab.Database}-wal");
        wal[^1] ^= 1;
        await File.WriteAllBytesAsync($"{lab.Database}-wal", wal);

        Assert.Equal("ok 100", Check(await lab.RestoreAsync(await lab.BackUpAsync())));
    }

    [Theory]
    [InlineData("wal", "app.db")]
    [InlineData("delete", "app.db app.db-journal")]
    public async Task A_crashed_database_restores_to_its_last_commit_and_is_not_touched(string mode, string saved)
    {
        await using var lab = await CreateAsync(mode);
        await lab.RunAsync(OpenTransaction);
        await lab.Program.KillAsync();
        File.Delete($"{lab.Database}-shm");
        var before = FileFingerprint.Of([lab.Folder]);

        var copy = await lab.RestoreAsync(await lab.BackUpAsync());

        Assert.Equal((saved, "ok 100"), (Names(copy), Check(copy)));
        Assert.Equal(before, FileFingerprint.Of([lab.Folder]));
    }

    [Theory]
    [InlineData("wal", 0)]
    [InlineData("delete", 0)]
    [InlineData("memory", 1)]
    public async Task A_database_that_stays_locked_is_saved_between_its_writes(string mode, int doubtful)
    {
        await using var lab = await CreateAsync(mode);
        await lab.RunAsync($"pragma locking_mode = exclusive; {AddRows}");

        var backup = await lab.BackUpAsync(
            lab.Request with
            {
                Databases = new(TimeProvider.System) { LockTimeout = TimeSpan.Zero },
            }
        );

        Assert.Equal(("ok 200", doubtful), (Check(await lab.RestoreAsync(backup)), backup.ChangedFiles.Count));
    }

    [Theory]
    [InlineData("wal", DatabaseMethod.CommittedState)]
    [InlineData("delete", DatabaseMethod.Failed)]
    public async Task Without_scratch_space_no_writer_waits_for_the_vault(string mode, DatabaseMethod expected)
    {
        await using var lab = await CreateAsync(mode);
        await lab.RunAsync("pragma wal_checkpoint"); // The next commit restarts the WAL.
        var reads = 0;
        lab.Files.OnData = () =>
        {
            reads++;
            Assert.Equal(0, TestProcess.Run("sqlite3", lab.Database, "insert into t values (1)").ExitCode);
        };

        var backup = await lab.BackUpAsync(
            lab.Request with
            {
                Databases = new(TimeProvider.System) { ScratchDirectory = lab.Files.PathOf("none") },
            }
        );

        Assert.Equal(expected, Assert.Single(backup.Databases).Method);
        Assert.Equal(expected == DatabaseMethod.Failed ? 5 : 2, reads);
    }

    [RootFact]
    public async Task The_wal_of_another_user_is_merged_unless_it_is_private()
    {
        await using var lab = await CreateAsync("wal");
        PostgresServer.Run("chown", "nobody", lab.Database);
        PostgresServer.Run("chmod", "664", $"{lab.Database}-wal");
        Assert.Equal("ok 100", Check(await lab.RestoreAsync(await lab.BackUpAsync())));

        PostgresServer.Run("chmod", "600", $"{lab.Database}-wal");
        var backup = await lab.BackUpAsync();

        Assert.False(backup.IsComplete);
        Assert.Null(await lab.Files.FindAsync(backup.Tree, lab.Database));
    }

    [Fact]
    public async Task Files_that_only_have_the_name_of_a_sidecar_are_saved()
    {
        await using var lab = await CreateAsync("delete");
        await File.WriteAllTextAsync($"{lab.Database}-journal", "Dear diary");
        await File.WriteAllBytesAsync($"{lab.Folder}/disk", new byte[512]);
        await File.WriteAllBytesAsync($"{lab.Folder}/disk-wal", new byte[512]);

        Assert.Equal(Names(lab.Folder), Names(await lab.RestoreAsync(await lab.BackUpAsync())));
    }
}
