using System.Text.Json;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Vault.Locks;

namespace Holdfast.Blocks.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Instant)]
[Slow]
public sealed class InstantDatabaseRestoreTests(BackedUpDatabase backup) : IClassFixture<BackedUpDatabase>
{
    private const string Notes = "select string_agg(id::text, ',' order by id) from notes";
    private const string IntactOrders = "select count(*) from orders where item = md5(id::text)";

    private static readonly string[] HeldBack = ["--hydration-rate", "0"];

    private Workspace Workspace => backup.Workspace;

    [RootFact]
    public async Task A_database_takes_commits_before_hydration_and_keeps_them_through_a_crash()
    {
        var (target, tablespace) = (Workspace["crash"], Workspace["crash-tablespace"]);
        string[] mapping = ["--tablespace", $"{Workspace["fast"]}={tablespace}"];
        var server = new Postgres(Workspace, target);
        var (restore, status) = await RestoreAsync(target, [.. mapping, .. HeldBack]);

        await server.StartAsync();
        await server.QueryAsync("insert into notes values (4)", "delete from orders where id = 7");

        Assert.Equal("1,2,3,4\noff", await server.QueryAsync(Notes, "show archive_mode"));
        Assert.True(IsFuse(target) && IsFuse(tablespace));
        Assert.Equal(2, (await PinOfAsync(status))!.Snapshots.Count); // The base and its WAL.

        var settings = await SettingsAsync(target);
        await server.KillAsync();
        await restore.KillAsync();
        await Workspace.RunAsync("umount", "--lazy", "--no-canonicalize", target, tablespace);

        var refusal = await server.Launch().WaitForExitAsync();
        Assert.NotEqual(0, refusal.ExitCode);
        Assert.Contains(target, refusal.Errors);

        (restore, _) = await RestoreAsync(target, mapping);
        await server.StartAsync();

        Assert.Equal(settings, await SettingsAsync(target));
        Assert.Equal("1,2,3,4\n19999", await server.QueryAsync(Notes, IntactOrders));

        await Wait.ForDataAsync(async () => await PinOfAsync(status) is null, "the end of hydration");
        await server.StopAsync();
        (await restore.StopAsync()).Succeeded();
        await server.StartAsync();

        Assert.False(IsFuse(target) || IsFuse(tablespace));
        Assert.Equal("1,2,3,4\n19999", await server.QueryAsync(Notes, IntactOrders));
        await server.CheckAsync();
        await server.StopAsync();
    }

    [RootFact]
    public async Task A_discard_names_the_tablespace_that_it_did_not_find()
    {
        var (target, tablespace) = (Workspace["gone"], Workspace["gone-tablespace"]);
        string[] options = ["--tablespace", $"{Workspace["fast"]}={tablespace}", .. HeldBack];
        var (restore, _) = await RestoreAsync(target, options);
        (await restore.StopAsync()).Succeeded();
        Directory.Move(tablespace, Workspace["unmounted"]);

        var discard = await Workspace.HoldfastAsync("recovery", "discard", target, "--yes");

        Assert.Contains($"delete {tablespace}/.holdfast-instant", discard.Succeeded());
    }

    [RootFact]
    public async Task A_database_recovers_to_a_time_and_passes_pg_amcheck_before_hydration() =>
        Assert.Equal("1,2", await NotesAtAsync("time", "--target-time", backup.AfterSecond.Time));

    [RootFact]
    public async Task A_time_after_the_last_commit_is_the_end_of_the_wal() =>
        Assert.Equal("1,2,3", await NotesAtAsync("late", "--target-time", backup.TimeAfterThird));

    [RootFact]
    [Slow]
    public async Task The_other_recovery_targets_work_too()
    {
        Assert.Equal("1,2", await NotesAtAsync("lsn", "--target-lsn", backup.AfterSecond.Lsn));
        Assert.Equal("1,2", await NotesAtAsync("xid", "--target-xid", backup.SecondTransaction));
        Assert.Equal("1", await NotesAtAsync("base", "--immediate"));
    }

    [RootFact]
    public async Task A_resume_with_another_recovery_target_is_refused()
    {
        var target = Workspace["other"];
        var (restore, _) = await RestoreAsync(target, ["--immediate", .. HeldBack]);
        (await restore.StopAsync()).Succeeded();

        var result = await Workspace.HoldfastAsync(Command(target));

        result.FailedWith("recovery.other-snapshot");
    }

    [RootFact]
    public async Task A_server_can_be_backed_up_before_hydration()
    {
        var (target, again) = (Workspace["running"], Workspace["again"]);
        var server = new Postgres(Workspace, target);
        var (restore, _) = await RestoreAsync(target, HeldBack);
        await server.StartAsync();
        await server.QueryAsync("insert into notes values (4)");

        (await Workspace.HoldfastAsync("database", "backup", "copy", "--data", target)).Succeeded();

        await server.StopAsync();
        (await restore.StopAsync()).Succeeded();
        (await Workspace.HoldfastAsync("database", "restore", "copy", "--target", again)).Succeeded();
        server = new(Workspace, again);
        await server.StartAsync();
        Assert.Equal("1,2,3,4\n20000", await server.QueryAsync(Notes, IntactOrders));
        await server.StopAsync();
    }

    private async Task<string> NotesAtAsync(string name, params string[] recoveryTarget)
    {
        var server = new Postgres(Workspace, Workspace[name]);
        var (restore, _) = await RestoreAsync(Workspace[name], [.. recoveryTarget, .. HeldBack]);
        await server.StartAsync();
        await server.CheckAsync();
        Assert.Equal("20000", await server.QueryAsync(IntactOrders));
        var notes = await server.QueryAsync(Notes);
        await server.StopAsync();
        (await restore.StopAsync()).Succeeded();
        return notes;
    }

    private static string[] Command(string target) =>
        ["database", "restore", "orders", "--target", target, "--instant", "--foreground", "--json"];

    private async Task<(TestProcess Program, JsonElement Status)> RestoreAsync(string target, string[] options)
    {
        var program = Workspace.StartHoldfast([.. Command(target), .. options]);
        await program.WaitForOutputAsync("}\n");
        return (program, JsonSerializer.Deserialize<JsonElement>(program.Output));
    }

    private async Task<string> SettingsAsync(string target) =>
        (await Workspace.RunAsync("cat", Path.Join(target, "postgresql.auto.conf"))).Succeeded();

    private async Task<SnapshotPin?> PinOfAsync(JsonElement status)
    {
        await using var vault = await Workspace.OpenVaultAsync();
        var pins = await SnapshotPins.ListAsync(vault, default);
        return pins.FirstOrDefault(pin => pin.Id == status.GetProperty("id").GetString());
    }

    private static bool IsFuse(string path) =>
        File.ReadAllText("/proc/self/mounts").Contains($" {path} fuse", StringComparison.Ordinal);
}
