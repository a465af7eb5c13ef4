using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Testing;
using static Holdfast.Cli.Tests.Databases.Members.DataDirectoryTests;

namespace Holdfast.Cli.Tests.Databases.Members;

[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class RepairTests
{
    [RootFact]
    [Slow]
    public async Task A_copy_is_replaced_only_when_nothing_is_lost_or_it_was_discarded()
    {
        await using var lab = await MemberLab.StartAsync();
        var a = lab.Add("a", options => options with { BinDirectory = $"{lab.Root}/bin" });
        var b = lab.Add("b");
        await MemberLab.ShellAsync($"mkdir {lab.Root}/bin; ln -s {MemberLab.Bin}/* {lab.Root}/bin", "root");
        await a.CreatePrimaryAsync();
        await b.CloneAndStartAsync(a);
        await b.CatchUpAsync(a);

        await CheckPausedReplayAsync(a, b);
        await b.PromoteAsync(4);
        await b.Server.CheckpointAsync(default);
        var source = await b.AsSourceAsync();
        await CheckRecycledWalAsync(a, source);
        await CheckDamagedCopyAsync(a, source);

        // The old copy outlives a new one that cannot be made durable.
        var copy = (await a.Server.InspectAsync(default)).CopyId;
        await MemberLab.ShellAsync($"ln -sf /bin/false {lab.Root}/bin/initdb", "root");
        await AssertRefusedAsync("database.program-failed", a.Server.CloneAsync(source, default));
        Assert.Equal(copy, (await a.Server.InspectAsync(default)).CopyId);
        await a.StartAsync(b);
        await a.CatchUpAsync(b);
    }

    private static async Task CheckPausedReplayAsync(TestMember a, TestMember b)
    {
        await b.SqlAsync("SELECT pg_wal_replay_pause()::text");
        await a.SqlAsync("INSERT INTO t VALUES ('1')");
        var paused = await b.UntilAsync(sample => sample.IsReplayPaused);
        Assert.False(paused.NeedsHigherLimits);
        await b.SqlAsync("SELECT pg_wal_replay_resume()::text");

        await a.Server.StopAsync(TestMember.Patience, default);
        a.Configuration = a.Configuration with
        {
            Parameters = new Dictionary<string, string> { ["max_connections"] = "120", ["wal_keep_size"] = "0" },
        };
        await a.StartAsync();
        await a.PromoteAsync(3);
        if (paused.Version.StartsWith("13.", StringComparison.Ordinal))
            await Wait.UntilAsync(async () => !await b.Server.IsRunningAsync(default));
        else
            await b.UntilAsync(sample => sample.NeedsHigherLimits);
        await b.Server.StopAsync(TestMember.Patience, default);
        await b.StartAsync(a);
        await b.CatchUpAsync(a);
        Assert.Equal(120, (await b.UntilAsync(_ => true)).Limits["max_connections"]);
    }

    private static async Task CheckRecycledWalAsync(TestMember a, SourceServer source)
    {
        await a.ConfigureAsync(settings => settings with { MaxSlotWalBytes = 1 });
        await a.SqlAsync("INSERT INTO t VALUES ('only here')");
        await a.SqlAsync("SELECT pg_create_physical_replication_slot('barman')::text");
        await a.RecycleWalAsync();
        var copy = (await a.Server.InspectAsync(default)).CopyId;

        await AssertRefusedAsync("database.diverged-unsaved", a.Server.CompareAsync(source, default));
        await AssertRefusedAsync("database.diverged-unsaved", a.Server.RejoinAsync(source, default));
        await AssertRefusedAsync(
            "database.diverged-unsaved",
            a.Server.CloneAsync(source with { DiscardedCopy = "an earlier one" }, default)
        );
        await a.StartAsync();
        Assert.Equal("1,only here", await a.RowsAsync());

        var notes = string.Join(' ', (await a.Server.CloneAsync(source with { DiscardedCopy = copy }, default)).Notes);
        Assert.Matches("could not be saved.*slots on a are deleted with the old copy: barman[.]", notes);
    }

    private static async Task CheckDamagedCopyAsync(TestMember a, SourceServer source)
    {
        File.Delete($"{a.Data}/global/pg_control");
        var damaged = await a.Server.InspectAsync(default);
        Assert.EndsWith("holdfast database reinit orders --node a", damaged.Problem, StringComparison.Ordinal);
        await AssertRefusedAsync("database.program-failed", a.Server.CloneAsync(source, default));

        var cloned = await a.Server.CloneAsync(source with { DiscardedCopy = damaged.CopyId }, default);
        Assert.Contains("none of its WAL was saved", cloned.Notes[0], StringComparison.Ordinal);
        Assert.Null(cloned.Problem);
    }
}
