using Holdfast.Agent.Resources.Postgres.Server;
using Npgsql;

namespace Holdfast.Agent.Tests.Resources.Postgres;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class ServerFaultTests
{
    [Theory]
    [InlineData(PostgresErrorCodes.UndefinedFile, true)]
    [InlineData(PostgresErrorCodes.DataCorrupted, true)]
    [InlineData(PostgresErrorCodes.TooManyConnections, false)]
    [InlineData(PostgresErrorCodes.InvalidAuthorizationSpecification, false)]
    public void Only_a_refusal_for_damaged_files_counts_as_no_answer(string state, bool isFault) =>
        Assert.Equal(isFault, LocalConnection.IsServerFault(new PostgresException("", "FATAL", "FATAL", state)));
}
