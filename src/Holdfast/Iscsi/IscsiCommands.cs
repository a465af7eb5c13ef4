using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Iscsi;

internal static class IscsiCommands
{
    public static VerbGroup Create()
    {
        var serve = IscsiServeCommand.Create();
        return new("iscsi", "Serve snapshots and image files over iSCSI.", serve.Examples[0]) { serve };
    }
}
