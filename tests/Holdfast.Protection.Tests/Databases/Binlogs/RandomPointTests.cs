using System.Globalization;
using Holdfast.Protection.Databases;
using Xunit.Abstractions;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

/// <summary>Restores to random times. HOLDFAST_SEED repeats a run's choices.</summary>
[Tier(Tier.Integration), Area(Area.MySql)]
public sealed class RandomPointTests(ITestOutputHelper output)
{
    private const int Steps = 28;
    private const int Points = 20;
    private const int DropStep = 22;

    // The tables have no key and MySQL has no GTIDs, so a transaction that is replayed twice changes the result.
    private const string State = "show tables from shop; select count(*), sum(id), sum(crc32(note)) from shop.orders";

    [Fact, Slow]
    public Task MariaDB_restores_exactly_to_twenty_random_times() => RunAsync("mariadb", TimeSpan.FromSeconds(1));

    [MySqlFact, Slow]
    public Task MySQL_restores_exactly_to_twenty_random_times() => RunAsync("mysql", TimeSpan.FromMilliseconds(1));

    private static async Task BackUpUnderWritesAsync(BinlogLab lab, BinlogServer server)
    {
        var backup = Task.Run(() => lab.BackUpAsync(server));
        while (!backup.IsCompleted)
            server.Ask(
                string.Concat(Enumerable.Repeat("insert into shop.orders values (1, 'busy'); do sleep(0.002);", 50))
            );
        await backup;
    }

    private async Task RunAsync(string engine, TimeSpan resolution)
    {
        var seed = Environment.GetEnvironmentVariable("HOLDFAST_SEED") is { Length: > 0 } given
            ? int.Parse(given, CultureInfo.InvariantCulture)
            : Random.Shared.Next();
        output.WriteLine($"HOLDFAST_SEED={seed}");
        var random = new Random(seed);
        await using var lab = await BinlogLab.CreateAsync(engine);
        var server = lab.StartShop();
        server.Ask("create table shop.doomed (id int)");
        List<(int Step, DateTimeOffset Time, string State)> history = [];
        for (var step = 0; step < Steps; step++)
        {
            server = await DisturbAsync(lab, server, step);
            server.Ask(RandomTransaction(random));
            await Task.Delay(resolution, TimeProvider.System);
            history.Add((step, TimeProvider.System.GetUtcNow(), server.Ask(State)));
            if (random.Next(3) == 0)
                Assert.Null((await lab.SaveLogAsync(server)).Stored!.Gap);
        }

        server.Ask("drop database shop");
        await lab.SaveLogAsync(server);
        server.Dispose();

        var points = history.OrderBy(point => point.Step is DropStep - 1 or DropStep ? -1 : random.Next()).Take(Points);
        foreach (var (step, time, state) in points)
        {
            using var copy = await lab.RestoreAsync(new RecoveryTarget.Moment(time));
            Assert.Equal((step, state), (step, copy.Start().Ask(State)));
            Directory.Delete(copy.Stop(ProcessSignal.Kill).Data, recursive: true);
        }
    }

    private static async Task<BinlogServer> DisturbAsync(BinlogLab lab, BinlogServer server, int step)
    {
        switch (step)
        {
            case 0 or 18:
                await BackUpUnderWritesAsync(lab, server);
                break;
            case 4 or 24:
                server.Ask("flush binary logs");
                break;
            case 8:
                return server.Stop().Start();
            case 12: // As in a failover, it crashes and its disk appears elsewhere.
                var next = lab.NewServer();
                Directory.Move(server.Stop(ProcessSignal.Kill).Data, next.Data);
                return next.Start();
            case DropStep:
                server.Ask("drop table shop.doomed");
                break;
        }

        return server;
    }

    private static string RandomTransaction(Random random)
    {
        var insert = $"insert into shop.orders values ({random.Next(1000)}, repeat(uuid(), {random.Next(1500)}))";
        return random.Next(4) switch
        {
            0 => $"begin; {insert}; savepoint s; delete from shop.orders; rollback to s; commit",
            1 => $"update shop.orders set id = id + {random.Next(1, 9)}; {insert}",
            2 => $"xa start 'x'; {insert}; xa end 'x'; xa prepare 'x'; xa commit 'x'",
            _ => $"create table shop.t{random.Next()} select 1 as id",
        };
    }
}
