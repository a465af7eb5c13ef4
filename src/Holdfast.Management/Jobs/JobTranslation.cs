using System.Diagnostics;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Jobs;

/// <summary>Translates typed job options into the requests and commands that nodes of every version understand.</summary>
internal static class JobTranslation
{
    /// <summary>The dry run of a restore.</summary>
    public static LookRequest ToPreview(this RestoreJob job) =>
        new(
            LookKind.RestorePreview,
            Snapshot: job.Snapshot,
            Paths: job.Include,
            Target: job.Target,
            Database: job.Database
        )
        {
            Inside = job.Inside,
            InsideOptions = job.InsideOptions,
            OwnershipByName = job.OwnershipByName,
            ReplaceSource = job.ReplaceSource,
        };

    public static VaultWork ToWork(this CopyJob job) =>
        new(
            job.Seed is null ? VaultWorkKind.Copy : VaultWorkKind.Seed,
            From: job.Source.Location,
            FromPasswordFile: job.Source.PasswordFile,
            Snapshots: job.Snapshots,
            Nodes: job.Seed?.Nodes,
            SharedVolumes: job.Seed?.SharedVolumes
        );

    public static VaultWork ToWork(this RepairJob job) =>
        job.Part switch
        {
            RepairPart.Index => new(VaultWorkKind.RepairIndex, All: job.ReadAllPacks),
            RepairPart.Packs => new(VaultWorkKind.RepairPacks, Packs: job.Ids),
            RepairPart.Snapshots => new(VaultWorkKind.RepairSnapshots, Snapshots: job.Ids, All: job.Forget),
            _ => throw new UnreachableException(),
        };

    /// <summary>The job to declare at a record format. Format 1 runs the newer kinds as commands.</summary>
    public static IWritableJob ForFormat(this IWritableJob job, int format) =>
        job.Write().Kind.SinceFormat <= format ? job : new CommandJob([CommandJob.OwnProgram, .. ArgumentsOf(job)]);

    private static IEnumerable<string> ArgumentsOf(IWritableJob job) =>
        job switch
        {
            CopyJob copy => copy.ToWork().Command(Access(copy.Vault)),
            RepairJob repair => repair.ToWork().Command(Access(repair.Vault)),
            RestoreJob { Database: { } database } restore =>
            [
                .. database.Command(restore.Target),
                .. Access(restore.Vault),
                .. database.Names(),
            ],
            RestoreJob restore =>
            [
                "restore",
                .. Access(restore.Vault),
                "--target",
                restore.Target,
                "--verify",
                .. restore.Overwrite ? (string[])[] : ["--no-overwrite"],
                .. restore.Include.SelectMany(pattern => (string[])["--include", pattern]),
                "--",
                restore.Snapshot!,
            ],
            _ => throw new ArgumentException($"Record format 1 has no command for {job.GetType().Name}.", nameof(job)),
        };

    private static string[] Access(JobVault vault) =>
        ["--vault", vault.Location, "--password-file", vault.PasswordFile];
}
