using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cli.Tests.Files;

/// <summary>How the command and the job end when a directory has the lock that a running MariaDB holds.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class DatabaseFilesTests : FileCommandTest
{
    private string Database => $"{Data}/db";

    [Fact]
    public async Task The_command_fails_with_exit_code_4_and_saves_the_other_files()
    {
        using var server = LockAsServer();

        var ran = await FailsAsync("backup.database-unprotected", "backup", Data);

        Assert.Equal(4, ran.Exit);
        Assert.Contains($"MariaDB in {Database}", ran.Error, StringComparison.Ordinal);
        Assert.Contains("(incomplete)", (await SucceedsAsync("snapshots")).Out, StringComparison.Ordinal);
        var files = (await SucceedsAsync("ls", "latest")).Lines;
        Assert.Contains($"{Data}/a", files);
        Assert.DoesNotContain($"{Database}/aria_log_control", files);
        await SucceedsAsync("backup", Data, "--exclude", Database);
    }

    [Fact]
    public async Task A_job_run_fails_with_the_cause_and_the_next_step()
    {
        var properties = ImmutableSortedDictionary<string, PropertyValue>
            .Empty.Add("vault", PropertyValue.Of(Scratch.Vault))
            .Add("password-file", PropertyValue.Of(Scratch.Write("password", "secret")))
            .Add("paths", PropertyValue.Of([Data]));
        var assignment = new JobOfTest("nightly", properties).Begin("a", 1).Assignment;
        using var server = LockAsServer();

        var result = await new WorkerInProcess("backup", assignment, snapshot =>
            new(snapshot, Granted: true)
        ).ResultAsync();

        Assert.False(result.Completed);
        Assert.Contains("database item", result.Reason, StringComparison.Ordinal);
        Assert.EndsWith("[backup.database-unprotected]", result.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_database_beside_live_files_is_listed_with_its_own_consistency()
    {
        await LockAsServer().DisposeAsync();

        await SucceedsAsync("backup", Data);

        var listed = JsonElement.Parse((await SucceedsAsync("snapshots", "--json")).Out)[0];
        Assert.Equal("live", listed.GetProperty("consistency").GetString());
        Assert.Equal("crash", listed.GetProperty("pathConsistency").GetProperty(Database).GetString());
    }

    private FileStream LockAsServer()
    {
        Scratch.Write("data/db/mysql/db.frm", "table");
        var control = File.Open(Scratch.Write("data/db/aria_log_control", "control"), FileMode.Open);
        if (OperatingSystem.IsLinux())
            control.Lock(0, control.Length);
        return control;
    }
}
