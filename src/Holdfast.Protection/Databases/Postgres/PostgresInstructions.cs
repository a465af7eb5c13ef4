using System.Text;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Tells the user what a restored directory is and how to start it.</summary>
internal static class PostgresInstructions
{
    private const int MaxSocketDirectoryBytes = 90; // A socket's whole path has at most 107.

    public static RestoredDatabase AddTo(
        RestoredDatabase restored,
        string? programs,
        FileOwner owner,
        RestoredConfiguration configuration,
        bool replacesSource
    )
    {
        var folder = restored.Folder;
        // A copy gets its own socket and no TCP port, so that no client reaches it in place of the source.
        var (host, port) =
            Encoding.UTF8.GetByteCount(folder) <= MaxSocketDirectoryBytes
            && !folder.Contains(',', StringComparison.Ordinal)
                ? (folder, "5432")
                : ("/tmp", "54321");
        string[] isolation = replacesSource
            ? []
            : ["-o", ShellCommand.Format("-c", "listen_addresses=", "-k", host, "-p", port)];
        var log = Path.Combine(folder, DataFolderFilter.OwnFolder, "server.log");
        var role = PostgresBase.Of(restored.Base).Role;
        var sockets = configuration.Get("unix_socket_directories");
        return restored with
        {
            Launch =
                programs is not null && new AccountNames().User(owner.User) is { Length: > 0 } user
                    ? new(Path.GetFullPath(programs), user, role, configuration.Get("port") ?? "5432")
                    {
                        SocketDirectories = replacesSource && sockets is not "" ? sockets : host,
                        IsCopy = !replacesSource,
                    }
                    : null,
            StartCommand = ShellCommand.As(owner, [Program("pg_ctl"), "-D", folder, "-l", log, .. isolation, "start"]),
            ConnectCommand = replacesSource
                ? null
                : ShellCommand.As(owner, Program("psql"), "-h", host, "-p", port, "-U", role, "-d", "postgres"),
            Notes =
            [
                replacesSource
                    ? "This server replaces the source and archives into its backups. "
                        + "Stop the source before you start it, and take a base backup afterwards."
                    : "This is an isolated copy: WAL archiving and subscriptions are off. "
                        + "To put a restored server into production, restore with --replace-source.",
                "The configuration is in the restored directory, with included files merged and the source's paths disabled.",
            ],
        };

        string Program(string name) => programs is null ? name : Path.GetFullPath(Path.Combine(programs, name));
    }
}
