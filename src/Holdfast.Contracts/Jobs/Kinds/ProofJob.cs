using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: proof</c> verifies that a snapshot can be restored: the newest, unless it names one.</summary>
/// <param name="SampleBytes">How much to restore; null for everything.</param>
public sealed record ProofJob(
    JobVault Vault,
    string Scratch,
    long? SampleBytes,
    string? Host,
    IReadOnlyList<string> Tags,
    string? Programs,
    BootSettings? Boot = null
) : VaultJob(Vault), IWritableJob
{
    public const int SnapshotFormat = 5;

    /// <summary>The figure of a run with the time, in Unix seconds, of the snapshot that it tested.</summary>
    public const string SnapshotTimeFigure = "snapshotUnixSeconds";

    public static JobKind<ProofJob> Kind { get; } =
        new(
            "proof",
            [
                .. JobVault.Properties,
                Text(
                    "scratch",
                    "Absolute path of the directory that a verification job restores to. It needs enough free space for the restore."
                ),
                Text(
                    "sample",
                    "Size of the random sample that a verification job restores, such as 500M. The default is the whole snapshot."
                ),
                SharedKeys.Snapshot,
                SharedKeys.Host,
                SharedKeys.Tags,
                SharedKeys.Programs,
                .. BootSettings.Properties,
            ],
            Read
        );

    /// <summary>Gets the ID of the snapshot to test; null for the newest.</summary>
    public string? Snapshot { get; init; }

    /// <summary>Writes the keys of a test of one whole snapshot.</summary>
    public JobOptionsWriter Write() => Vault.Write(Kind).Add("scratch", Scratch).Add("snapshot", Snapshot);

    private static ProofJob Read(JobOptionsReader reader) =>
        new(
            JobVault.Read(reader),
            reader.RequiredPath("scratch", "a verification job needs a directory to restore to"),
            reader.Parse("sample", ParseSample),
            reader.Text("host"),
            reader.List("tags"),
            reader.Path("programs"),
            BootSettings.Read(reader)
        )
        {
            Snapshot = ReadSnapshot(reader),
        };

    // Coverage and retention take a job with a host as the test of that host's newest snapshot.
    private static string? ReadSnapshot(JobOptionsReader reader)
    {
        if (reader.Text("snapshot") is not { } id)
            return null;
        if (id.Length == 0 || !id.All(char.IsAsciiHexDigit))
            reader.Refuse("snapshot", $"is '{id}'; it must be an ID. To test the newest snapshot, remove it.");
        reader.RefuseAny("cannot be combined with snapshot.", "host", "tags");
        return id;
    }

    private static long? ParseSample(string text) =>
        text == "all" ? null
        : ByteSize.TryParse(text, out var bytes) && bytes > 0 ? bytes
        : throw new HoldfastException(
            ErrorKind.Invalid,
            "proof.bad-sample",
            $"sample is '{text}'.",
            "Use a size such as 500M, or all."
        );
}
