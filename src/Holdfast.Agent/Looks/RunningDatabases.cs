using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Databases;

namespace Holdfast.Agent.Looks;

/// <summary>Lists a node's database servers for coverage, which knows those of roles from their declarations.</summary>
/// <remarks>A declaration cannot tell MySQL from MariaDB, because both programs are called mysqld.</remarks>
internal static class RunningDatabases
{
    /// <param name="proc">Where procfs is mounted.</param>
    public static IReadOnlyList<RunningDatabase> Find(string proc) =>
        [
            .. from server in DatabaseProcesses.Find(proc)
            where !server.IsInRole || server.Engine == DataDirectories.MySql
            where !server.Data.Split('/').Any(IsTemporary)
            select new RunningDatabase(server.Engine, server.Data, server.Container, server.IsInRole ? true : null),
        ];

    private static bool IsTemporary(string directory) =>
        directory == DataDirectories.Unfinished
        || directory.StartsWith(DataDirectories.ScratchPrefix, StringComparison.Ordinal);
}
