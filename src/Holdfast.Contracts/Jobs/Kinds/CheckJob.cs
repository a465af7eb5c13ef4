using Holdfast.Contracts.Nodes;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: check</c> checks a vault, and heals what it can.</summary>
/// <param name="Subset">How much data to read; null for none.</param>
public sealed record CheckJob(JobVault Vault, string? Subset, string? History = null) : VaultJob(Vault), IWritableJob
{
    /// <summary>The figure with the number of errors that remain. Only a run that reached a verdict has it.</summary>
    public const string ErrorsFigure = "errors";

    /// <summary>The figure with the number of errors that the run found and healed.</summary>
    public const string HealedFigure = "errorsHealed";

    /// <summary>The figure with the time, in Unix seconds, up to which <see cref="ReadPeriod"/> was served.</summary>
    public const string ReadUntilFigure = "readUntilUnixSeconds";

    /// <summary>The record format that <see cref="ReadPeriod"/> and <see cref="HealFrom"/> need.</summary>
    public const int HealingFormat = 4;

    public const string HealPasswordsKey = "heal-password-files";
    internal const string HealFromKey = "heal-from";
    internal const string ReadPeriodKey = "read-period";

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
                Text(
                    ReadPeriodKey,
                    "Read all data once in this period, such as 30d. Each run reads the share that came due since "
                        + "the last one. The first run reads everything."
                ),
                Phrases(HealFromKey, "Other vaults from which a check job copies missing or damaged data."),
                Phrases(HealPasswordsKey, "The password file or sealed:ID of each vault in heal-from, in order."),
            ],
            Read
        );

    /// <summary>Gets the duration in which successive runs read all data.</summary>
    public string? ReadPeriod { get; init; }

    /// <summary>Gets the vaults that may have copies of this one's data. They are opened only after damage.</summary>
    public IReadOnlyList<JobVault> HealFrom { get; init; } = [];

    public override IEnumerable<JobVault> Vaults() => [Vault, .. HealFrom];

    public JobOptionsWriter Write() =>
        Vault
            .Write(Kind)
            .Add("read", Subset)
            .Add("history", History)
            .Add(ReadPeriodKey, ReadPeriod)
            .Add(HealFromKey, HealFrom.Select(source => source.Location).ToList())
            .Add(HealPasswordsKey, HealFrom.Select(source => source.PasswordFile).ToList());

    private static CheckJob Read(JobOptionsReader reader)
    {
        var vault = JobVault.Read(reader);
        if (reader.Text(ReadPeriodKey) is { } text)
        {
            reader.RefuseAny($"cannot be combined with {ReadPeriodKey}, which chooses the data.", "read");
            if (!Durations.TryParse(text, out var period) || period <= TimeSpan.Zero)
                reader.Refuse(ReadPeriodKey, $"is '{text}'; it must be a duration such as 30d.");
        }

        var (locations, passwords) = (reader.List(HealFromKey), reader.List(HealPasswordsKey));
        if (locations.Count != passwords.Count)
            reader.Refuse(HealPasswordsKey, $"needs one entry for each vault in {HealFromKey}.");
        reader.CheckAbsolute(HealPasswordsKey, passwords.Where(file => !SealedPassword.IsReference(file)));
        var sources = locations.Zip(passwords, (at, file) => new JobVault(at, file, vault.KeyCache, HealFromKey));
        return new(vault, reader.Text("read"), reader.Path("history"))
        {
            ReadPeriod = reader.Text(ReadPeriodKey),
            HealFrom = sources.ToArray(),
        };
    }
}
