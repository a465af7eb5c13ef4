using Holdfast.Contracts.Policies;
using Holdfast.Model.Retention;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: prune</c> forgets snapshots by retention rules and frees their space.</summary>
public sealed record PruneJob(
    JobVault Vault,
    IReadOnlyDictionary<string, string> Keep,
    string? GroupBy = null,
    string? Host = null,
    string? Delay = null,
    string? MaxUnused = null
) : VaultJob(Vault), IWritableJob
{
    /// <summary>The record format that the <see cref="OverrideKeys"/> need.</summary>
    public const int OverrideFormat = 6;

    /// <summary>Gets the keys that turn off a safeguard.</summary>
    public static IReadOnlyList<string> OverrideKeys { get; } = ["ignore-policies", "empty-trash"];

    public static JobKind<PruneJob> Kind { get; } =
        new(
            "prune",
            [
                .. JobVault.Properties,
                Map(
                    "keep",
                    "Retention rules of a prune job, per snapshot group: last, hourly, daily, weekly, monthly, yearly (numbers, or unlimited), within and within-hourly to within-yearly (2y5m7d3h), tag. Alias: retention."
                ),
                Text(
                    "group-by",
                    "How to group snapshots for retention: host, paths, tags, volumes, separated by commas. The default is host,paths."
                ),
                SharedKeys.Host,
                Text(
                    "delay",
                    "How long snapshots removed by a prune job remain recoverable, such as 7d. "
                        + "The default is 7d in a policy's job, and immediate deletion in any other."
                ),
                Text(
                    "ignore-policies",
                    "Whether a prune job also removes snapshots that a policy keeps: on or off (the default)."
                ),
                Text(
                    "empty-trash",
                    "Whether a prune job deletes the trash before its deadline: on or off (the default)."
                ),
                Text("max-unused", "How much unused data a prune job leaves: 5% (the default), 200M or unlimited."),
            ],
            Read
        );

    public bool IgnorePolicies { get; init; }

    public bool EmptyTrash { get; init; }

    public JobOptionsWriter Write() =>
        Vault
            .Write(Kind)
            .Add("keep", Keep)
            .Add("group-by", GroupBy)
            .Add("host", Host)
            .Add("delay", Delay)
            .Add("max-unused", MaxUnused)
            .Add("ignore-policies", IgnorePolicies)
            .Add("empty-trash", EmptyTrash);

    private static PruneJob Read(JobOptionsReader reader)
    {
        reader.Require("keep", "a prune job needs retention rules");
        return new(
            JobVault.Read(reader),
            reader.Map("keep"),
            reader.Text("group-by"),
            reader.Text("host"),
            // Not written into the job, so that it also holds for one that was edited and waits for confirmation.
            reader.Text("delay") ?? (reader.Has(PolicyJobKeys.Policy) ? UndoPeriod.Default : null),
            reader.Text("max-unused")
        )
        {
            IgnorePolicies = reader.Switch("ignore-policies"),
            EmptyTrash = reader.Switch("empty-trash"),
        };
    }
}
