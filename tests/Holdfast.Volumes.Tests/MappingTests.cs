using Holdfast.Linux.Processes;
using Holdfast.Volumes.Protocol;
using Holdfast.Volumes.Server;
using static Holdfast.Volumes.Tests.Support.PosixFile;

namespace Holdfast.Volumes.Tests;

/// <summary>SQLite's WAL mode keeps its index in a writable shared mapping of <c>db-shm</c>.</summary>
[Tier(Tier.Integration), Area(Area.Volumes)]
[Slow]
public sealed class MappingTests
{
    private const string Create = "pragma journal_mode = wal; create table t(n); insert into t values (1)";

    [RootFact]
    public async Task A_second_node_cannot_use_a_WAL_database_until_the_first_has_closed_it()
    {
        await using var lab = await VolumeLab.StartAsync();
        if (await RefusesEveryMappingAsync(lab))
            return;
        using var service = await StartServiceAsync(lab.A);

        foreach (var fault in Enum.GetValues<Fault>())
        {
            await lab.InjectAsync(fault);
            await lab.RunAsync(
                "if sqlite3 b/db 'insert into t values (100)' || sqlite3 b/db 'select * from t'; then exit 1; fi"
            );
            await ExecuteAsync(service, "insert into t values (1)");
            await lab.RunAsync("sqlite3 a/db 'insert into t values (1)'");
        }

        await lab.WaitForLogAsync("A program on a has mapped the file");
        service.StandardInput.Close();
        await service.WaitForExitAsync(default);
        Assert.Equal("10", await lab.RunAsync("sqlite3 b/db 'insert into t values (1); select sum(n) from t'"));
    }

    [RootFact]
    public async Task A_file_that_was_open_before_another_node_mapped_it_can_only_be_read_until_that_node_is_gone()
    {
        await using var lab = await VolumeLab.StartAsync();
        if (await RefusesEveryMappingAsync(lab))
            return;
        using var early = lab.B.Open("db-shm");
        using var service = await StartServiceAsync(lab.A);

        Assert.Equal(Errno.Busy, ErrorOf(() => early.Write("lost")));
        Assert.Equal(Errno.Busy, ErrorOf(() => lab.B.Open("db-shm").Dispose()));
        Assert.NotEqual(0, ErrorOf(() => early.Map(10)));
        Assert.False(early.Flock(Shared));
        Assert.NotEqual(new byte[4], early.Read(0, 4));
        await ExecuteAsync(service, "insert into t values (2)");

        await lab.A.KillAsync();
        service.Kill();
        await service.WaitForExitAsync(default);
        await lab.EndLeaseAsync(lab.A);
        Assert.Equal("7", await lab.RunAsync("sqlite3 b/db 'insert into t values (4); select sum(n) from t'"));
    }

    [RootFact]
    public async Task A_claim_survives_a_crash_before_any_page_was_written_back()
    {
        await using var lab = await VolumeLab.StartAsync();
        if (await RefusesEveryMappingAsync(lab))
            return;
        using var service = await StartServiceAsync(lab.A);

        await lab.InjectAsync(Fault.Crash);

        Assert.Equal(Errno.Busy, ErrorOf(() => lab.B.Open("db-shm").Dispose()));
    }

    [RootFact]
    public async Task A_write_recalls_a_claim_again_if_its_holder_read_pages_during_the_recall()
    {
        await using var disk = await TestDisk.CreateAsync();
        using var workers = new WorkerPool();
        using var export = new Export(disk.Path, new([], _ => { }), workers);
        var holder = new Session(export.State.Seats[0], new("a", "1"));
        var writer = new Session(export.State.Seats[1], new("b", "1"));
        var file = new FileId(1, 1, 1);
        var recalls = 0;
        export.Delegations.Attach(holder.Seat.Number, Answer, answersAllKinds: true);
        await export.Mappings.ClaimAsync(holder, file, default);

        Assert.Equal(2, await export.Mappings.RunUnclaimedAsync(writer, file, () => recalls, default));

        void Answer(Recall recall)
        {
            if (++recalls == 1)
                export.Mappings.Add(holder, file);
            export.Delegations.Complete(holder.Seat.Number, recall.Id, isKept: false);
        }
    }

    private static async Task<bool> RefusesEveryMappingAsync(VolumeLab lab)
    {
        if (Environment.OSVersion.Version >= new Version(6, 6))
            return false;
        await lab.RunAsync($"if sqlite3 a/db '{Create}'; then exit 1; fi");
        return true;
    }

    private static async Task<ChildProcess> StartServiceAsync(LabNode node)
    {
        var service = ChildProcess.Start(new("sqlite3", ["-bail", node["db"]]));
        await ExecuteAsync(service, Create);
        return service;
    }

    private static async Task ExecuteAsync(ChildProcess service, string sql)
    {
        await service.StandardInput.WriteLineAsync($"{sql}; select 'done';");
        await service.StandardInput.FlushAsync();
        while (await service.StandardOutput.ReadLineAsync().WaitAsync(Wait.Limit) is not "done" and var line)
            Assert.NotNull(line);
    }
}
