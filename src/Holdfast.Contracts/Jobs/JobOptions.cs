using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Jobs;

/// <summary>What a job does, typed. Values that only vault code can parse stay text, and the worker validates them.</summary>
public abstract record JobOptions
{
    /// <summary>The vaults that the worker opens.</summary>
    public virtual IEnumerable<JobVault> Vaults() => [];

    /// <summary>Whether the worker needs its account's cache directory.</summary>
    public bool UsesCache() => Vaults().Any() || Servers().Any();

    /// <summary>The locations whose stored logins the worker needs.</summary>
    public virtual IEnumerable<string> Servers() =>
        Vaults().Select(vault => vault.Location).Where(VaultPlace.IsOnServer).Distinct();

    /// <summary>The references of the sealed passwords that the worker needs.</summary>
    public virtual IEnumerable<string> SealedPasswords() =>
        Vaults().Select(vault => vault.PasswordFile).Where(SealedPassword.IsReference);

    /// <summary>
    /// The paths of the data that the job reads or writes. If one is on a role's disk, the job runs only while that is
    /// mounted: it would find an empty mount point, or write what the next mount hides.
    /// </summary>
    public virtual IEnumerable<string> DataPaths() => [];

    /// <summary>The path whose existing data each run replaces with a snapshot's, or null.</summary>
    public virtual string? OverwrittenPath() => null;

    /// <summary>The host name of the snapshots that the job creates. Null unless it is a backup.</summary>
    public virtual string? SnapshotHost() => null;
}

/// <summary>The options of a job that works on a vault.</summary>
public abstract record VaultJob(JobVault Vault) : JobOptions
{
    /// <summary>The figure of a copy or a check that found its vault to be another one under a second name.</summary>
    public const string AliasFigure = "vaultAlias";

    public override IEnumerable<JobVault> Vaults() => [Vault];
}
