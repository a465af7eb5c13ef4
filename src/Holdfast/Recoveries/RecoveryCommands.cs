using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Recoveries;

internal static class RecoveryCommands
{
    public static VerbGroup Create() =>
        new(
            "recovery",
            "Manage snapshots that are in use; after a disaster, see 'recover'. Covers mounts, instant restores, iSCSI targets and virtual machines.",
            "holdfast recovery list",
            "holdfast recovery stop vm-3fa85f"
        )
        {
            RecoveryStatusCommands.List(),
            RecoveryStatusCommands.Show(),
            RecoveryStopCommands.Stop(),
            RecoveryStopCommands.Resume(),
            DiscardCommand.Create(),
            RecoveryScreenCommands.Screenshot(),
            RecoveryScreenCommands.SendKeys(),
            RecoveryDiskCommands.Backup(),
            RecoveryDiskCommands.Mirror(),
        };
}
