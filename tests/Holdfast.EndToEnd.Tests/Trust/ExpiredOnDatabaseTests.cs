using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Trust;

/// <summary>Certificates expire in a cluster whose store is a shared database.</summary>
[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class ExpiredOnDatabaseTests(ExpiredOnDatabaseTests.DatabaseCalendarLab lab)
    : IClassFixture<ExpiredOnDatabaseTests.DatabaseCalendarLab>
{
    [DatabaseClockFact]
    public async Task An_expired_authority_is_replaced_online()
    {
        var a = lab["a"];
        await lab.StartLaterAsync(TimeSpan.FromDays(3660), [.. lab.Cluster.Hosts]);
        await lab.AllUpAsync();
        var status = await lab.Cluster.TryCommandAsync(a, "cluster", "status", "--json");
        Assert.Contains("certificate authority expired", status.Output, StringComparison.Ordinal);
        Assert.Contains("holdfast cluster authority replace", status.Output, StringComparison.Ordinal);

        await lab.Cluster.CommandAsync(a, "cluster", "authority", "replace");

        await lab.Cluster.CommandAsync(a, "node", "renew-certificate", "b"); // It goes over mutual TLS.
    }

    public sealed class DatabaseClockFactAttribute()
        : TypeFactAttribute([(WallClock.Library, "faketime"), ("/usr/bin/pg_ctlcluster", "postgresql")]);

    public sealed class DatabaseCalendarLab : CalendarLab
    {
        protected override async Task PrepareAsync()
        {
            var database = new LabDatabase(await Lab.AddHostAsync("db"));
            await database.CreateAsync();
            Store = $"postgres://postgres@{database.Host.Address}/postgres";
        }
    }
}
