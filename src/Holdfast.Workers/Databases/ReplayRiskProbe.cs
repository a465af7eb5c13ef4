using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Binlogs;

namespace Holdfast.Workers.Databases;

/// <summary>Asks a running server what its next base backup would warn of.</summary>
internal static class ReplayRiskProbe
{
    public static HelperHandler[] Handlers() => [ListingHelpers.FindReplayRisks.HandledBy(HandleAsync)];

    private static async Task<string[]> HandleAsync(ServerAddress server, HelperContext context, CancellationToken stop)
    {
        var options = new DatabaseOptions
        {
            Name = server.Name,
            DataFolder = server.Data,
            Socket = server.Socket,
            User = server.User,
            Time = context.Time,
        };
        return DatabaseEngines.Create(server.Engine, options) is BinlogEngine engine
            ? [.. await engine.FindReplayRisksAsync(stop)]
            : [];
    }
}
