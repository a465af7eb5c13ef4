using Holdfast.Protection.Backups;
using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Tests.Databases;
using Holdfast.Vault.Snapshots;
using static Holdfast.Protection.Tests.Databases.FileBackupLab;

namespace Holdfast.Protection.Tests.Backups;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class FileConsistencyTests
{
    [Theory]
    [InlineData(null, null, SnapshotConsistency.Live)]
    [InlineData("1", null, SnapshotConsistency.Live)]
    [InlineData("1", "2", SnapshotConsistency.Live)]
    [InlineData("1", "1", SnapshotConsistency.Crash)]
    public async Task Files_are_crash_consistent_only_if_all_are_of_one_instant(
        string? first,
        string? second,
        SnapshotConsistency expected
    )
    {
        await using var lab = await CreateAsync();
        BackupSource[] sources =
        [
            new(Write(lab, "a/file")) { Instant = first },
            new(Write(lab, "b/file")) { Instant = second },
        ];

        var (snapshot, _) = await new FileBackup(lab.Vault, TimeProvider.System).RunAsync(
            new()
            {
                Host = "a",
                Trees = new() { Sources = sources },
            },
            default
        );

        Assert.Equal(expected, snapshot.Facts.Consistency);
    }

    [Fact]
    public async Task A_stream_is_live()
    {
        await using var lab = await CreateAsync();
        using var stream = new MemoryStream([1, 2, 3]);

        var (snapshot, _) = await new FileBackup(lab.Vault, TimeProvider.System).RunAsync(
            new()
            {
                Host = "a",
                Trees = Request(),
                Stream = stream,
            },
            default
        );

        Assert.Equal(SnapshotConsistency.Live, snapshot.Facts.Consistency);
    }

    [Theory]
    [InlineData(-600, 7)]
    [InlineData(600, 0)]
    public async Task A_resumed_backup_of_one_instant_reads_again_what_changed_after_its_first_attempt_began(
        int beganSeconds,
        long readBytes
    )
    {
        await using var lab = await CreateAsync();
        var directory = Path.GetDirectoryName(Write(lab, "a/file"))!;
        var request = Request() with { Sources = [new(directory) { Instant = "1" }] };
        var saved = await lab.FindAsync((await lab.BackUpAsync(request)).Tree, directory);
        var checkpoint = new BackupCheckpoint
        {
            Began = TimeProvider.System.GetUtcNow().AddSeconds(beganSeconds),
            Directories = [new(directory, [saved!.Subtree!.Value])],
            Files = [],
            SavedBytes = 7,
        };

        var resumed = await lab.BackUpAsync(request with { Resume = checkpoint });

        Assert.Equal(readBytes, resumed.Counts.ReadBytes);
    }

    [Fact]
    public async Task Directories_that_only_look_like_parts_of_a_database_are_saved_as_any_other()
    {
        await using var lab = await CreateAsync();
        string[] names =
        [
            "pg_wal/file",
            "PG_15_1/pg_wal/file",
            "x/archive_status/file",
            "y/pg_control",
            "z/base",
            "z/PG_VERSION",
        ];
        foreach (var name in names)
            Write(lab, $"top/{name}");
        var request = Request(lab.PathOf("top"));

        var guarded = await lab.BackUpAsync(request);
        var plain = await lab.BackUpAsync(request with { Databases = null });

        Assert.Empty(guarded.Databases);
        Assert.Equal(names.Length, guarded.Counts.Files);
        Assert.Equal(
            (await lab.FindAsync(plain.Tree, lab.PathOf("top")))!.Subtree,
            (await lab.FindAsync(guarded.Tree, lab.PathOf("top")))!.Subtree
        );
    }

    private static string Write(FileBackupLab lab, string name)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(lab.PathOf(name))!);
        File.WriteAllText(lab.PathOf(name), "content");
        return lab.PathOf(name);
    }
}
