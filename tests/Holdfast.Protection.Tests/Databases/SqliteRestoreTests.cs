using Holdfast.Protection.Restores;
using static Holdfast.Protection.Tests.Databases.SqliteLab;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class SqliteRestoreTests
{
    [Theory]
    [InlineData("wal", false)]
    [InlineData("wal", true)]
    [InlineData("delete", false)]
    public async Task A_newer_wal_or_journal_is_a_conflict_and_is_removed(string mode, bool isMainFileLost)
    {
        await using var lab = await CreateAsync(mode);
        await lab.RunAsync("pragma wal_checkpoint(truncate)");
        var request = await lab.InPlaceAsync(await lab.BackUpAsync());
        await lab.RunAsync($"{AddRows}; begin; {AddRows}");
        await lab.Program.KillAsync();
        if (isMainFileLost)
            File.Delete(lab.Database);

        var conflict = await new TreeRestore(lab.Files.Vault, TimeProvider.System).FindConflictAsync(request, default);
        var result = await lab.RestoreAsync(request);

        Assert.NotNull(conflict);
        Assert.NotEqual(0, result.Deleted);
        Assert.Equal(("app.db", "ok 100"), (Names(lab.Folder), Check(lab.Folder)));
    }

    [Theory]
    [InlineData(OverwriteMode.Never)]
    [InlineData(OverwriteMode.IfNewer)]
    public async Task A_database_that_is_kept_keeps_its_wal_despite_delete(OverwriteMode mode)
    {
        await using var lab = await CreateAsync("wal");
        File.SetLastWriteTimeUtc(lab.Database, DateTime.UnixEpoch);
        var request = await lab.InPlaceAsync(await lab.BackUpAsync());
        await lab.RunAsync(AddRows);
        await lab.Program.KillAsync();

        await lab.RestoreAsync(request with { Overwrite = mode, DeleteIn = new(["/"]) });

        Assert.Equal("ok 200", Check(lab.Folder));
    }

    [Fact]
    public async Task A_database_that_is_kept_does_not_get_the_wal_of_an_older_snapshot()
    {
        await using var lab = await CreateAsync("wal");
        var request = await lab.InPlaceAsync(await lab.BackUpAsync(lab.Request with { Databases = null }));
        await lab.RunAsync(AddRows);
        lab.Program.Input.Close();
        await lab.Program.WaitForExitAsync();

        await lab.RestoreAsync(request with { Overwrite = OverwriteMode.Never });
        Assert.Equal("ok 200", Check(lab.Folder));

        await lab.RestoreAsync(request);
        Assert.Equal("ok 100", Check(lab.Folder));
    }

    [Fact]
    public async Task A_main_file_that_looks_unchanged_is_compared_before_its_wal_is_removed()
    {
        await using var lab = await CreateAsync("wal");
        await lab.RunAsync("pragma wal_checkpoint(truncate); update t set v = 1");
        var backup = await lab.BackUpAsync();
        var saved = File.GetLastWriteTimeUtc($"{await lab.RestoreAsync(backup)}/app.db");
        await lab.Program.KillAsync();
        TestProcess.Run("touch", "-r", $"{await lab.RestoreAsync(backup)}/app.db", lab.Database);
        Assert.Equal(saved, File.GetLastWriteTimeUtc(lab.Database));

        await lab.RestoreAsync(await lab.InPlaceAsync(backup) with { Overwrite = OverwriteMode.IfChanged });

        Assert.Equal(
            "100",
            TestProcess.Run("sqlite3", lab.Database, "select count(*) from t where v = 1").Output.Trim()
        );
    }

    [Fact]
    public async Task A_selected_database_brings_its_wal_and_no_other_file()
    {
        await using var lab = await CreateAsync("wal");
        await File.WriteAllTextAsync($"{lab.Database}-journal", "A diary");
        var request = await lab.InPlaceAsync(await lab.BackUpAsync(lab.Request with { Databases = null }));
        var target = lab.Files.PathOf("one");

        var result = await lab.RestoreAsync(
            request with
            {
                Target = target,
                Selection = new() { Includes = new(["/app.db"]) },
            }
        );

        Assert.Equal(["/app.db-wal"], result.AddedSidecars);
        Assert.Equal(("app.db app.db-wal", "ok 100"), (Names(target), Check(target)));
    }

    [Fact]
    public async Task A_database_with_an_open_wal_is_not_overwritten()
    {
        await using var lab = await CreateAsync("wal");
        var request = await lab.InPlaceAsync(await lab.BackUpAsync());
        await lab.RunAsync(AddRows);

        var result = await lab.RestoreAsync(request);

        Assert.Equal((1L, "ok 200"), (result.Failures, Check(lab.Folder)));
    }
}
