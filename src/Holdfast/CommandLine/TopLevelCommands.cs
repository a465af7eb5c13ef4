using System.CommandLine;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Cli.Access;
using Holdfast.Cli.Alerts;
using Holdfast.Cli.Answers;
using Holdfast.Cli.Appliances;
using Holdfast.Cli.Clusters;
using Holdfast.Cli.Completion;
using Holdfast.Cli.Consoles;
using Holdfast.Cli.Coverage;
using Holdfast.Cli.Daemons;
using Holdfast.Cli.Databases;
using Holdfast.Cli.Declarations;
using Holdfast.Cli.DisasterRecovery;
using Holdfast.Cli.Disks;
using Holdfast.Cli.Events;
using Holdfast.Cli.Fleet;
using Holdfast.Cli.History;
using Holdfast.Cli.Iscsi;
using Holdfast.Cli.Jobs;
using Holdfast.Cli.Logs;
using Holdfast.Cli.Manual;
using Holdfast.Cli.Mounts;
using Holdfast.Cli.Nodes;
using Holdfast.Cli.Policies;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.ReplicatedDisks;
using Holdfast.Cli.Resources;
using Holdfast.Cli.Roles;
using Holdfast.Cli.Secrets;
using Holdfast.Cli.Syncs;
using Holdfast.Cli.Vaults;
using Holdfast.Cli.VirtualMachines;
using Holdfast.Cli.Volumes;
using Holdfast.Contracts.Helpers;

namespace Holdfast.Cli.CommandLine;

/// <summary>The commands under <c>holdfast</c>. Creating all of them takes longer than most commands run.</summary>
internal static class TopLevelCommands
{
    private static readonly Entry[] Entries =
    [
        new("dev", DevCommand.Create),
        new("agent", AgentCommand.Create, IsHidden: true),
        new("management", ManagementCommand.Create, IsHidden: true),
        new("console", ConsoleCommands.Create),
        new("status", OverviewCommand.Create),
        new("user", UserCommands.Create),
        new("token", ApiTokenCommands.Create),
        new("sso", SsoCommands.Create),
        new("settings", SettingsCommands.Create),
        new("history", HistoryCommands.Create),
        new("approval", ApprovalCommands.Create),
        new("alert", AlertCommands.Create),
        new("rehearsal", RehearsalCommand.Create),
        new("cluster", ClusterCommands.Create),
        new("node", NodeCommands.Create),
        new("appliance", ApplianceCommands.Create),
        new("role", RoleCommands.Create),
        new("resource", ResourceCommands.Create),
        new("secret", SecretCommands.Create),
        new("job", JobCommands.Create),
        new("scheduler", SchedulerCommands.Create),
        new("calendar", CalendarCommands.Create),
        new("policy", PolicyCommands.Create),
        new("coverage", CoverageCommands.Create),
        new("report", Reports.ReportCommands.Create),
        new("fleet", FleetCommands.Create),
        new("worker", WorkerCommand.Create),
        new(HelperHandler.Command, HelperCommand.Create),
        new("config", ConfigCommands.Create),
        new("apply", ApplyCommand.Create),
        new("diff", DiffCommand.Create),
        new("delete", DeleteCommand.Create),
        new("what-if", WhatIfCommand.Create),
        new("can-i-reboot", CanRebootCommand.Create),
        new("doctor", DoctorCommand.Create),
        new("rehearse", RehearseCommand.Create),
        new("access", AccessCommands.Create),
        new("events", EventsCommand.Create),
        new("logs", LogsCommand.Create),
        new("support-bundle", SupportBundleCommand.Create),
        new("audit", AuditCommand.Create),
        new("backup", TreeBackupCommand.Create),
        new("restore", TreeRestoreCommand.Create),
        new("vault", VaultCommands.Create),
        new("database", DatabaseCommands.Create),
        new("vault-server", VaultServerCommand.Create),
        new("snapshots", SnapshotsCommand.Create),
        new("ls", LsCommand.Create),
        new("find", FindCommand.Create),
        new("dump", DumpCommand.Create),
        new("stats", StatsCommand.Create),
        new("tag", TagCommand.Create),
        new("volumes", VolumesCommand.Create),
        new("disk", DiskCommands.Create),
        new("volume", VolumeCommands.Create),
        new("volume-worker", VolumeWorkerCommand.Create, IsHidden: true),
        new("mount", MountCommand.Create),
        new(ImageHelper.Command, ImageHelperCommand.Create),
        new("export", ExportCommand.Create),
        new("iscsi", IscsiCommands.Create),
        new("vm", VmCommands.Create),
        new("recovery", RecoveryCommands.Create),
        new("recover", RecoverCommands.Create),
        new("write-back", WriteBackCommand.Create),
        new("sync", () => ClusterSyncCommands.AddTo(SyncCommands.Create())),
        new("completion", CompletionCommands.CreateScript),
        new("completion-candidates", CompletionCommands.CreateCandidates, IsHidden: true, ReadsTree: true),
        new("man-pages", ManPagesCommand.Create, IsHidden: true, ReadsTree: true),
        new("help", HelpCommand.Create, ReadsTree: true),
        // Commands of 'holdfast vault' that restic has at the top level.
        new("init", () => ResticCommands.AtTopLevel(VaultInitCommand.Create())),
        new("check", () => ResticCommands.AtTopLevel(CheckCommand.Create())),
        new("forget", () => ResticCommands.AtTopLevel(ForgetCommand.Create())),
        new("prune", () => ResticCommands.AtTopLevel(PruneCommand.Create())),
        new("unlock", () => ResticCommands.AtTopLevel(UnlockCommand.Create())),
        new("copy", () => ResticCommands.AtTopLevel(CopyCommand.Create()), IsHidden: true),
        new("key", () => ResticCommands.AtTopLevel(VaultKeyCommands.Create()), IsHidden: true),
        new("cat", () => ResticCommands.AtTopLevel(VaultCatCommand.Create()), IsHidden: true),
        new("version", ResticCommands.Version, IsHidden: true),
    ];

    public static Command[] CreateAll() => Array.ConvertAll(Entries, Create);

    public static Command Create(string name) => Create(Find(name)!);

    /// <summary>Creates the command that the arguments name, or all commands if that is not certain.</summary>
    public static Command[] CreateFor(ReadOnlySpan<string> arguments) =>
        arguments switch
        {
            ["--version"] => [],
            ["--json", .. var rest] => CreateFor(rest),
            ["--run-dir", _, .. var rest] => CreateFor(rest),
            [var name, ..] when Find(name) is { ReadsTree: false } entry => [Create(entry)],
            _ => CreateAll(),
        };

    private static Entry? Find(string name) => Array.Find(Entries, entry => entry.Name == name);

    private static Command Create(Entry entry)
    {
        var command = entry.Factory();
        command.Hidden |= entry.IsHidden;
        StandardAliases.AddTo(command, command.Name);
        return command;
    }

    /// <param name="ReadsTree">Whether it describes the other commands.</param>
    private sealed record Entry(string Name, Func<Command> Factory, bool IsHidden = false, bool ReadsTree = false);
}
