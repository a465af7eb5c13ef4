using Holdfast.Protection.Databases;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class CopyConfigurationTests(DatabaseLab lab) : IClassFixture<DatabaseLab>
{
    [Fact]
    public async Task A_copy_does_not_use_the_files_commands_or_standbys_of_its_source()
    {
        // The source never reloads these settings.
        string[] disabled =
        [
            "archive_cleanup_command = 'true'",
            "recovery_end_command = 'true'",
            $"external_pid_file = '{lab.Folder}/source.pid'",
        ];
        await File.AppendAllLinesAsync(
            Path.Combine(lab.Server.Data, "postgresql.conf"),
            [.. disabled, $"log_directory = '{lab.Folder}'", "synchronous_standby_names = 'standby'"]
        );
        await lab.BackupAsync("configured");

        var copy = await lab.RestoreAsync("configured", RecoveryTarget.Latest);

        var main = await File.ReadAllLinesAsync(Path.Combine(copy.Folder, "postgresql.conf"));
        var overrides = await File.ReadAllLinesAsync(Path.Combine(copy.Folder, "postgresql.auto.conf"));
        Assert.All(disabled, line => Assert.Contains("# Disabled by Holdfast: " + line, main));
        Assert.Contains("log_directory = 'log'", overrides);
        Assert.Contains("synchronous_standby_names = ''", overrides);
        Assert.Contains("archive_mode = 'off'", overrides);
    }
}
