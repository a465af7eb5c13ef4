using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: copy</c> copies snapshots from another vault.</summary>
/// <param name="Snapshots">The snapshots to copy; empty for all.</param>
/// <param name="Seed">Copies a complete seed instead.</param>
public sealed record CopyJob(JobVault Vault, JobVault Source, IReadOnlyList<string> Snapshots, SeedOptions? Seed = null)
    : VaultJob(Vault),
        IWritableJob
{
    public const string LogJobKey = "log-job";

    /// <summary>The figure of a policy's copy job with the number of gaps that expired before it copied them.</summary>
    public const string MissedFigure = "missed";

    /// <summary>The figure with the number of snapshots that a policy's copy job restored to its source.</summary>
    public const string CopiedBackFigure = "copiedBack";

    /// <summary>The time of the target's newest log snapshot in Unix milliseconds; 0 if a gap precedes it.</summary>
    public const string LastLogFigure = "lastLog";

    public static JobKind<CopyJob> Kind { get; } =
        new(
            "copy",
            [
                .. JobVault.Properties,
                Text("from-vault", "The vault to copy from. Snapshots that were already copied are skipped."),
                Text("from-password-file", "Absolute path of the source vault's password file, or sealed:ID."),
                SharedKeys.Snapshots,
                Text("from-host", "The host of the item that a policy copies. Set automatically."),
                Text(LogJobKey, "The job whose log a policy copies with the item. Set automatically."),
                Text(
                    "seed",
                    "Copy the snapshots that an off-site vault needs to start with, and fail if they are incomplete: on or off (the default)."
                ),
                List(
                    "seed-nodes",
                    "Nodes that must have a full backup in the seed. The default is every node with a backup."
                ),
                Phrases(
                    "seed-volumes",
                    "Shared volumes that must have a full backup in the seed. The default is all seen in any backup."
                ),
            ],
            Read
        )
        {
            SinceFormat = 2,
        };

    /// <summary>Gets the host of the item's snapshots, if it is a policy's job.</summary>
    public string? Host { get; init; }

    /// <summary>Gets the job that saves the item's log; null if no log is copied.</summary>
    public string? LogJob { get; init; }

    public override IEnumerable<JobVault> Vaults() => [Vault, Source];

    public JobOptionsWriter Write() =>
        Vault
            .Write(Kind)
            .Add("from-vault", Source.Location)
            .Add("from-password-file", Source.PasswordFile)
            .Add("snapshots", Snapshots)
            .Add("seed", Seed is not null)
            .Add("seed-nodes", Seed?.Nodes)
            .Add("seed-volumes", Seed?.SharedVolumes);

    private static CopyJob Read(JobOptionsReader reader)
    {
        var vault = JobVault.Read(reader);
        var source = vault with
        {
            Key = "from-vault",
            Location = reader.Required("from-vault", "a copy job needs a source vault"),
            PasswordFile = reader.RequiredPasswordFile(
                "from-password-file",
                "a copy job needs the source vault's password file"
            ),
        };
        if (reader.Switch("seed"))
        {
            reader.RefuseAny("cannot be combined with seed, which chooses the snapshots.", "snapshots");
            return new(vault, source, [], new(reader.List("seed-nodes"), reader.List("seed-volumes")));
        }

        reader.RefuseAny("needs seed: on.", "seed-nodes", "seed-volumes");
        if (!reader.Has("policy"))
            reader.RefuseAny("applies only to the jobs of a policy's copies.", "from-host", LogJobKey);
        return new(vault, source, reader.Selection("snapshots"))
        {
            Host = reader.Text("from-host"),
            LogJob = reader.Text(LogJobKey),
        };
    }
}

/// <summary>What a seed must contain. An empty list means everything that the source vault has seen.</summary>
public sealed record SeedOptions(IReadOnlyList<string> Nodes, IReadOnlyList<string> SharedVolumes);
