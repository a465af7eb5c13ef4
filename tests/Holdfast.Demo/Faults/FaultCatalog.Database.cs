using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Demo.Faults;

internal static partial class FaultCatalog
{
    /// <summary>What befalls the database that keeps the cluster's state, whichever node is active.</summary>
    private static IEnumerable<Fault> OfDatabase()
    {
        Fault[] faults =
        [
            new()
            {
                Name = "database-away",
                Summary = "the cable of the database's host is pulled for 15 s",
                Expectation = Expectation.NothingHappens,
                Strike = (site, _) => site.Database.Host.PullCableAsync(),
                Hold = (_, _) => PassAsync(Lasting),
                Lift = (site, _) => site.Database.Host.PlugCableAsync(),
            },
            new()
            {
                Name = "database-unheard",
                Summary = "every frame that the database's host sends is lost for 15 s: what it still heard is committed, and nobody is told",
                Expectation = Expectation.NothingHappens,
                Strike = (site, _) => site.Database.Host.DropAsync(OneWay.Out),
                Hold = (_, _) => PassAsync(Lasting),
                Lift = (site, _) => site.Database.Host.HealAsync(),
            },
            new()
            {
                Name = "database-flapping",
                Summary = "the cable of the database's host is pulled and put back again and again for 20 s, in the same way as in flapping-link",
                Strike = (site, _) => site.Database.Host.PullCableAsync(),
                Hold = (site, _) => FlapAsync(site.Database.Host),
                Lift = (site, _) => site.Database.Host.HealAsync(),
            },
            new()
            {
                Name = "database-power-off",
                Summary = "the database's host loses power, and what its disk had not been told to keep is gone; it returns after 15 s",
                Expectation = Expectation.NothingHappens,
                Strike = async (site, _) => (await site.Database.Host.PowerOffAsync()).LinkDown,
                Hold = (_, _) => PassAsync(Lasting),
                Lift = (site, _) => ReturnAsync(site.Database),
            },
            new()
            {
                Name = "database-restart",
                Summary = "the database drops everything, as in a crash, and is started again at once",
                Strike = async (site, _) =>
                {
                    var begun = BootClock.Now;
                    await site.Database.CrashAsync();
                    return begun;
                },
                Lift = (site, _) => site.Database.StartAsync(),
            },
            new()
            {
                Name = "database-disk-full",
                Summary = "the disk of the database is full until PostgreSQL has given up, and 15 s longer; then there is space, and it is started again",
                Strike = async (site, _) =>
                {
                    await FillAsync(site.Database.Host, State);
                    return BootClock.Now;
                },
                Hold = async (site, _) =>
                {
                    await Waiting.UntilAsync(async () => (await site.Database.TryQueryAsync("select pg_logical_emit_message(true, 'lab', repeat('x', 1000000))")).ExitCode != 0 && !site.Database.IsRunning, Limit, "PostgreSQL goes on although its disk is full", Look);
                    await PassAsync(Lasting);
                },
                Lift = async (site, _) =>
                {
                    await ShellAsync(site.Database.Host, $"rm {State}/filler");
                    await site.Database.StartAsync();
                },
            },
            new()
            {
                Name = "standby-loss",
                Summary = "the standby that every commit waits for loses power, and returns after 15 s",
                Shape = ClusterShape.DatabaseWithStandby,
                Expectation = Expectation.NothingHappens,
                Strike = async (site, _) => (await site.Standby.Host.PowerOffAsync()).LinkDown,
                Hold = (_, _) => PassAsync(Lasting),
                Lift = (site, _) => ReturnAsync(site.Standby),
            },
            new()
            {
                Name = "database-failover",
                Summary = "the database's host cannot be reached any more; its power is cut (the fence), then the standby is promoted. The host returns as the new one's standby",
                Shape = ClusterShape.DatabaseWithStandby,
                Strike = async (site, _) =>
                {
                    var at = await site.Database.Host.PullCableAsync();
                    await site.Database.Host.PowerOffAsync();
                    await site.Standby.QueryAsync("select pg_promote()");
                    return at;
                },
                Mend = async (site, _) =>
                {
                    await site.Database.Host.PowerOnAsync();
                    await site.Database.Host.PlugCableAsync();
                    await site.ExchangeDatabasesAsync();
                },
            },
        ];
        return faults.Select(fault => fault with { Only = (StoreChoice.Postgres, "the nodes keep the store themselves: there is no database to lose") });
    }

    private static async Task ReturnAsync(LabDatabase database)
    {
        await database.Host.PowerOnAsync();
        await database.StartAsync();
    }
}
