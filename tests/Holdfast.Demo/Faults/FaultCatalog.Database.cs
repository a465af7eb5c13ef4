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
                Summary = "the database host's cable is pulled for 15 s",
                Expectation = Expectation.NothingHappens,
                Strike = (site, _) => site.Database.Host.PullCableAsync(),
                Hold = (_, _) => PassAsync(Lasting),
                Lift = (site, _) => site.Database.Host.PlugCableAsync(),
            },
            new()
            {
                Name = "database-unheard",
                Summary = "the database host's outgoing packets are dropped for 15 s, so commits are not acknowledged",
                Expectation = Expectation.NothingHappens,
                Strike = (site, _) => site.Database.Host.DropAsync(OneWay.Out),
                Hold = (_, _) => PassAsync(Lasting),
                Lift = (site, _) => site.Database.Host.HealAsync(),
            },
            new()
            {
                Name = "database-flapping",
                Summary = "the database host's link flaps for 20 s, as in flapping-link",
                Strike = (site, _) => site.Database.Host.PullCableAsync(),
                Hold = (site, _) => FlapAsync(site.Database.Host),
                Lift = (site, _) => site.Database.Host.HealAsync(),
            },
            new()
            {
                Name = "database-power-off",
                Summary = "the database host loses power for 15 s; unflushed writes are lost",
                Expectation = Expectation.NothingHappens,
                Strike = async (site, _) => (await site.Database.Host.PowerOffAsync()).LinkDown,
                Hold = (_, _) => PassAsync(Lasting),
                Lift = (site, _) => ReturnAsync(site.Database),
            },
            new()
            {
                Name = "database-restart",
                Summary = "the database crashes and is restarted immediately",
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
                Summary = "the database's disk fills up and PostgreSQL exits; 15 s later, space is freed and it is restarted",
                Strike = async (site, _) =>
                {
                    await FillAsync(site.Database.Host, State);
                    return BootClock.Now;
                },
                Hold = async (site, _) =>
                {
                    await Waiting.UntilAsync(async () => (await site.Database.TryQueryAsync("select pg_logical_emit_message(true, 'lab', repeat('x', 1000000))")).ExitCode != 0 && !site.Database.IsRunning, Limit, "PostgreSQL keeps running although its disk is full", Look);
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
                Summary = "the synchronous standby loses power for 15 s",
                Shape = ClusterShape.DatabaseWithStandby,
                Expectation = Expectation.NothingHappens,
                Strike = async (site, _) => (await site.Standby.Host.PowerOffAsync()).LinkDown,
                Hold = (_, _) => PassAsync(Lasting),
                Lift = (site, _) => ReturnAsync(site.Standby),
            },
            new()
            {
                Name = "database-failover",
                Summary = "the primary becomes unreachable and is fenced; the standby is promoted, and the old primary rejoins as its standby",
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
        return faults.Select(fault => fault with { Only = (StoreChoice.Postgres, "an etcd store has no external database") });
    }

    private static async Task ReturnAsync(LabDatabase database)
    {
        await database.Host.PowerOnAsync();
        await database.StartAsync();
    }
}
