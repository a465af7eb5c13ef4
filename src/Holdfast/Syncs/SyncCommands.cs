using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Syncs;

internal static class SyncCommands
{
    public static VerbGroup Create() =>
        new(
            "sync",
            "Keep directories identical, once or continuously.",
            "holdfast sync run /srv/files backup:/srv/files"
        )
        {
            SyncRunCommand.Create(),
            SyncUndoCommand.Create(),
            SyncServeCommand.Create(),
            LockGuardCommand.Create(),
        };
}
