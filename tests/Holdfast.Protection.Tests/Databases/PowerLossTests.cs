using Holdfast.Protection.Databases;
using Holdfast.Protection.Tests.Machines;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>A server whose machine lost power after pages were on the disk and before the new times of their files were.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class PowerLossTests : IAsyncLifetime
{
    private static readonly DateTime LongAgo = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private readonly DatabaseLab _lab = new();

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Theory]
    [InlineData("on")] // Recovery writes most pages again, but none of a visibility map that is right already.
    [InlineData("off")] // It writes none again that is.
    public async Task Pages_that_are_newer_than_their_files_times_are_in_the_next_backup(string wholePages)
    {
        using var disk = LoopVolume.Make("400", "mkfs.ext4", "-q", "-F");
        LetIn(disk);
        LoopVolume.Run("mount", "-o", "remount,commit=900", disk.Mount); // Times are written when a file is synced, or after that many seconds.
        _lab.Server.Stop();
        LoopVolume.Run("cp", "-a", _lab.Server.Data, disk.Mount);
        string[] settings = ["fsync=on", "autovacuum=off", "checkpoint_timeout=1d", "bgwriter_lru_maxpages=0", "shared_buffers=1MB", "full_page_writes=" + wholePages];
        using var server = PostgresServer.On($"{disk.Mount}/data", settings);
        server.Ask("create extension pg_prewarm; create table people as select i id, 'someone' what from generate_series(1, 1000) i; create index people_id on people (id); create table large as select repeat('x', 1000) from generate_series(1, 8000)");
        server.Ask("vacuum");
        server.Ask("checkpoint");
        string[] files = [server.Ask("select pg_relation_filepath('people')"), server.Ask("select pg_relation_filepath('people')") + "_vm"];
        LoopVolume found;
        var row = 200; // Each time one on another page.
        while (true)
        {
            foreach (var file in Directory.EnumerateFiles($"{server.Data}/base", "*", SearchOption.AllDirectories)) File.SetLastWriteTimeUtc(file, LongAgo);
            LoopVolume.Run("sync", "-f", disk.Mount);
            await _lab.BackupAsync("orders", DatabaseBackupType.Full, server);

            server.Ask($"delete from people where id = {row}");
            server.Ask("select pg_prewarm('large')"); // Drives the changed pages out of the server's memory.
            LoopVolume.Run("sync", ["--data", .. files.Select(file => $"{server.Data}/{file}")]); // Without their files' times.
            found = disk.WithoutPower();
            LetIn(found);
            if (files.All(file => File.GetLastWriteTimeUtc($"{found.Mount}/data/{file}") == LongAgo)) break;
            found.Dispose();
            Assert.True((row += 200) <= 1000, "The files' times were written too, each time, so the test would say nothing."); // By whoever has the whole machine write what it holds (sync(2)), as package managers do.
        }

        using var mounted = found;
        Assert.All(files, file => Assert.Equal(File.ReadAllBytes($"{server.Data}/{file}"), File.ReadAllBytes($"{found.Mount}/data/{file}")));
        File.Delete($"{found.Mount}/data/postmaster.pid"); // The server it names runs on, on the other disk.
        using var recovered = PostgresServer.On($"{found.Mount}/data", settings);
        var next = await _lab.BackupAsync("orders", DatabaseBackupType.Incremental, recovered);

        using var restored = PostgresServer.On((await _lab.RestoreAsync("orders", RecoveryTarget.Immediate)).Folder);
        Assert.Equal("0", restored.Ask($"set enable_seqscan = off; set enable_bitmapscan = off; select count(id) from people where id = {row}"));
        Assert.Equal($"{1000 - (row / 200)}", restored.Ask("set enable_indexscan = off; set enable_indexonlyscan = off; select count(id) from people"));
        Assert.Equal(DatabaseBackupType.Full, next.Saved.Facts.Type);
    }

    // The server is not root.
    private static void LetIn(LoopVolume disk) => LoopVolume.Run("chmod", "755", Path.GetDirectoryName(disk.Mount)!);
}
