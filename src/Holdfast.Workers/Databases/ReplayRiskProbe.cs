using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Binlogs;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Workers.Databases;

/// <summary>Asks a running server what its next base backup would warn of.</summary>
internal static class ReplayRiskProbe
{
    public static HelperHandler[] Handlers() =>
        [
            ListingHelpers.FindReplayRisks.HandledBy(FindRisksAsync),
            ListingHelpers.FindLogObstacles.HandledBy(FindObstaclesAsync),
        ];

    private static async Task<string[]> FindRisksAsync(
        ServerAddress server,
        HelperContext context,
        CancellationToken stop
    ) => EngineOf(server, context) is BinlogEngine engine ? [.. await engine.FindReplayRisksAsync(stop)] : [];

    private static async Task<string[]> FindObstaclesAsync(
        ServerAddress server,
        HelperContext context,
        CancellationToken stop
    )
    {
        var obstacle = EngineOf(server, context) switch
        {
            BinlogEngine engine => await engine.FindFormatProblemAsync(stop),
            PostgresEngine engine when server.Spool is { } spool => await engine.FindArchiveObstacleAsync(spool, stop),
            _ => null,
        };
        return obstacle is null ? [] : [obstacle];
    }

    private static IDatabaseEngine EngineOf(ServerAddress server, HelperContext context) =>
        DatabaseEngines.Create(
            server.Engine,
            new DatabaseOptions
            {
                Name = server.Name,
                DataFolder = server.Data,
                Socket = server.Socket,
                User = server.User,
                Time = context.Time,
            }
        );
}
