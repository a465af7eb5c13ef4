using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Iscsi;

internal static class IscsiCommands
{
    public static VerbGroup Create() =>
        new("iscsi", "Serve snapshots and image files over iSCSI.") { IscsiServeCommand.Create() };
}
