using System.Globalization;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: recover</c> runs one confirmed plan of <c>holdfast recover</c>, at most once.</summary>
/// <param name="Fingerprint">That of the confirmed plan.</param>
/// <param name="StartBy">When the confirmation expires, unless the recovery has begun.</param>
/// <param name="Cancel">Whether to give up the unfinished recovery instead of resuming it.</param>
public sealed record RecoverJob(
    JobVault Vault,
    string Scenario,
    IReadOnlyDictionary<string, string> Options,
    string? Cluster,
    string Fingerprint,
    DateTimeOffset StartBy,
    bool Cancel = false
) : VaultJob(Vault), IWritableJob
{
    public static JobKind<RecoverJob> Kind { get; } =
        new(
            "recover",
            [
                .. JobVault.Properties,
                Text("scenario", "The scenario of 'holdfast recover' to run, such as volume."),
                Map("options", "The scenario's options, by their names without dashes. A flag has the value true."),
                Text("cluster", "The name or ID of the cluster to recover, if the vault holds manifests of several."),
                Text(
                    "fingerprint",
                    "The fingerprint of the confirmed plan, from --dry-run --json. Any other plan is refused."
                ),
                Text(
                    "start-by",
                    "The time after which the recovery is refused unless it has begun, such as 2026-05-01T12:00:00Z."
                ),
                Text("cancel", "Give up the unfinished recovery instead of resuming it: on or off (the default)."),
            ],
            Read
        )
        {
            SinceFormat = 2,
            CallsAgent = true,
        };

    public JobOptionsWriter Write() =>
        Vault
            .Write(Kind)
            .Add("scenario", Scenario)
            .Add("options", Options)
            .Add("cluster", Cluster)
            .Add("fingerprint", Fingerprint)
            .Add("cancel", Cancel)
            .Add("start-by", StartBy.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));

    private static RecoverJob Read(JobOptionsReader reader)
    {
        var text = reader.Required("start-by", "a recover job needs a time by which it starts");
        if (
            !DateTimeOffset.TryParse(
                text,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out var startBy
            )
            && text.Length > 0
        )
            reader.Refuse("start-by", $"is '{text}'; it must be a time such as 2026-05-01T12:00:00Z.");
        return new(
            JobVault.Read(reader),
            reader.Required("scenario", "a recover job needs a scenario"),
            reader.Map("options"),
            reader.Text("cluster"),
            reader.Required("fingerprint", "a recover job needs the fingerprint of its plan"),
            startBy,
            reader.Switch("cancel")
        );
    }
}
