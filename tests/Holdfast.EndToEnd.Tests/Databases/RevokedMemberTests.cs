using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

[Tier(Tier.Lab), Area(Area.PostgresOperations), Slow]
public sealed class RevokedMemberTests(ThreeDatabaseNodes lab) : IClassFixture<ThreeDatabaseNodes>
{
    private const string Passwords =
        "SELECT string_agg(rolpassword, ' ' ORDER BY rolname) FROM pg_authid WHERE rolname LIKE 'holdfast%'";

    [DatabaseFact]
    public async Task Revoking_a_node_replaces_the_passwords_and_does_not_wait_for_a_stopped_database()
    {
        const string Keys = "on-standby-loss: block";
        var running = await lab.CreateDatabaseAsync("orders", "a, b", Keys);
        var stopped = new ReplicatedDatabase(lab, "stock", "10.77.0.120", "a, b");
        await stopped.ApplyAsync($"{Keys}, port: 5433");
        await stopped.HealthyAsync();
        await running.SqlAsync("CREATE ROLE shop LOGIN PASSWORD 'its own'");
        var (old, application) = (await running.SqlAsync(Passwords), await PasswordOfShopAsync());
        var logins = new[] { await LoginAsync("orders", 5432), await LoginAsync("stock", 5433) };
        await running.CommandAsync("role", "stop", "stock", "--wait");

        var output = await lab.Cluster.CommandAsync(lab["a"], "node", "revoke", "c", "--yes");
        await lab["c"].PowerOffAsync();

        Assert.Contains("holdfast database rotate orders --certificates", output);
        Assert.Contains("holdfast_admin", output);
        await RequireRefusedAsync(logins[0]);
        Assert.Empty(old.Split(' ').Intersect((await running.SqlAsync(Passwords)).Split(' ')));
        Assert.Equal(application, await PasswordOfShopAsync());
        await lab.Lab.Client.ShellAsync(await LoginAsync("orders", 5432));
        await running.WriteAsync();
        await lab.Cluster.MoveAsync(lab["a"], "orders", "b");
        await running.SynchronousAsync(except: lab["b"]); // Two voters are never healthy.
        await running.AssertNothingLostAsync();

        await stopped.UntilAsync(status => status.Flag("hasRevokedPasswords"), "it reports its old passwords");
        await stopped.CommandAsync("role", "start", "stock", "--wait");
        await stopped.UntilAsync(status => !status.Flag("hasRevokedPasswords"), "it has new passwords");
        await RequireRefusedAsync(logins[1]);

        Task<string> PasswordOfShopAsync() =>
            running.SqlAsync("SELECT rolpassword FROM pg_authid WHERE rolname = 'shop'");
    }

    private async Task<string> LoginAsync(string name, int port)
    {
        var password = await lab.Cluster.CommandAsync(lab["a"], "database", "credentials", name, "--password");
        var login =
            $"PGPASSWORD='{password.Trim()}' psql -w -h {lab["a"].Address} -p {port} -U holdfast_admin postgres -c ''";
        await lab.Lab.Client.ShellAsync(login);
        return login;
    }

    private Task RequireRefusedAsync(string login) =>
        lab.UntilAsync(
            async () => (await lab.Lab.Client.ShellAsync($"{login} 2>&1 || true")).Contains("authentication failed"),
            "the old password is refused"
        );
}
