using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Roles;
using Holdfast.Cli.Upgrades;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster …</c></summary>
internal static class ClusterCommands
{
    public static VerbGroup Create() => new("cluster", "Create, inspect and maintain the cluster.", "holdfast cluster create office --address 10.0.0.11", "holdfast cluster status")
    {
        CreateClusterCommand.Create(),
        StatusCommand.Create(),
        WatchCommand.Create(),
        StopStartCommands.Stop(),
        StopStartCommands.Start(),
        MaintenanceCommand.CreateForCluster(),
        TokenCommand.Create(),
        ProfileCommand.Create(),
        VotersCommand.Create(),
        UpgradeCommands.ForCluster(),
        AuthorityCommands.Create(),
        CertificateCommands.Create(),
        BackupCommand.Create(),
        RestoreCommand.Create(),
        RecoverCommand.Create(),
        MoveStoreCommand.Create(),
    };
}
