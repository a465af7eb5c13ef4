using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Leash.Archiving;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database archive</c>: PostgreSQL's <c>archive_command</c>.</summary>
internal static class DatabaseArchiveCommand
{
    public static Verb Create()
    {
        var file = new Argument<string>("FILE") { Description = "The WAL file (%p)." };
        var spool = new Option<string>("--spool") { Description = "The spool directory. Use storage that is as durable as the data directory.", HelpName = "DIRECTORY", Required = true };
        return new Verb("archive", "Copy a WAL file into the spool, as PostgreSQL's archive_command. A different file with the same name is refused.",
            "holdfast database archive --spool /var/lib/postgresql/15/spool pg_wal/000000010000000000000003") { file, spool }
            .Does((run, _) =>
            {
                try
                {
                    WalArchiver.Archive(run.Get(file), run.Get(spool));
                    return Task.CompletedTask;
                }
                catch (ArchiveException error)
                {
                    var kind = Enum.Parse<ErrorKind>(error.Kind.ToString());
                    throw new HoldfastException(kind, error.Code, error.Message, error.Hint);
                }
            });
    }
}
