using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: check</c> checks a vault.</summary>
/// <param name="Subset">How much data to read; null for none.</param>
public sealed record CheckJob(JobVault Vault, string? Subset, string? History = null) : VaultJob(Vault), IWritableJob
{
    /// <summary>The figure with the number of errors. Only a run that reached a verdict has it.</summary>
    public const string ErrorsFigure = "errors";

    public static JobKind<CheckJob> Kind { get; } =
        new(
            "check",
            [
                .. JobVault.Properties,
                Text(
                    "read",
                    "How much data a check job reads per run: 10%, 50G or 1/7. The least recently checked data is read first. By default, only the vault's structure is checked."
                ),
                Text(
                    "history",
                    "Absolute path of a file on each node where a check job records what it has read. "
                        + "If the job's account cannot write there, its cache directory is used. "
                        + "Without this key, data is sampled at random."
                ),
            ],
            Read
        );

    public JobOptionsWriter Write() => Vault.Write(Kind).Add("read", Subset).Add("history", History);

    private static CheckJob Read(JobOptionsReader reader) =>
        new(JobVault.Read(reader), reader.Text("read"), reader.Path("history"));
}
