using Holdfast.Cluster;
using Holdfast.Store.Postgres;

namespace Holdfast.Store.Tests.Postgres;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class PostgresAddressTests
{
    [Fact]
    public void Its_parts_are_read_and_the_password_is_never_spoken()
    {
        var address = PostgresAddress.Parse("postgres://hold%40fast:p%2Fw@db1:5433,db2/the%20store?sslmode=verify-full&sslrootcert=/etc/ca.pem");

        Assert.Equal(("hold@fast", "p/w", "db1:5433,db2", "the store"), (address.Connection.Username, address.Connection.Password, address.Connection.Host, address.Connection.Database));
        Assert.Equal((Npgsql.SslMode.VerifyFull, "/etc/ca.pem"), (address.Connection.SslMode, address.Connection.RootCertificate));
        Assert.DoesNotContain("p/w", $"{address}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("postgres://u:p@db1/d", "clear text")]
    [InlineData("postgres://u:p@db1/d?sslmode=prefer", "clear text")]
    [InlineData("postgres://u:p@localhost,db1/d?sslmode=disable", "clear text")]
    [InlineData("postgres://u:p@db1/d?sslmode=require", "certificate is not verified")]
    [InlineData("postgres://u:p@db1/d?sslmode=verify-ca", "host name is not verified")]
    [InlineData("postgres://u:p@db1:5433,db2/d?sslmode=verify-full", null)]
    [InlineData("postgres://u:p@localhost:5433,127.0.0.1,[::1]:5432/d", null)]
    public void What_the_network_could_do_with_it_is_said_unless_the_server_is_proven(string text, string? said)
    {
        var exposure = PostgresAddress.Parse(text).Exposure;

        if (said is null) Assert.Null(exposure);
        else Assert.Contains(said, exposure, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("db1/holdfast", "postgres://")]
    [InlineData("postgres://u@db1", "database name is missing")]
    [InlineData("postgres://u@db1/", "database name is missing")]
    [InlineData("postgres://db1/d", "user is missing")]
    [InlineData("postgres://u@/d", "host is missing")]
    [InlineData("postgres://u@a,,b/d", "host is missing")]
    [InlineData("postgres://u@a:0/d", "not a valid port")]
    [InlineData("postgres://u@a/d?sslmode=sometimes", "sslmode")]
    [InlineData("postgres://u@a/d?color=red", "color")]
    [InlineData("postgres://u@a/d?failover=hopefully", "fenced")]
    public void What_cannot_be_one_is_refused_with_the_reason(string text, string reason)
    {
        var error = Assert.Throws<HoldfastException>(() => PostgresAddress.Parse(text));

        Assert.Equal("store.address-invalid", error.Code);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }
}
