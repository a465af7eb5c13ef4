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
                    "How long snapshots removed by a prune job remain recoverable, such as 7d. The default is immediate deletion."
                ),
                Text("max-unused", "How much unused data a prune job leaves: 5% (the default), 200M or unlimited."),
            ],
            Read
        );

    public JobOptionsWriter Write() =>
        Vault
            .Write(Kind)
            .Add("keep", Keep)
            .Add("group-by", GroupBy)
            .Add("host", Host)
            .Add("delay", Delay)
            .Add("max-unused", MaxUnused);

    private static PruneJob Read(JobOptionsReader reader)
    {
        reader.Require("keep", "a prune job needs retention rules");
        return new(
            JobVault.Read(reader),
            reader.Map("keep"),
            reader.Text("group-by"),
            reader.Text("host"),
            reader.Text("delay"),
            reader.Text("max-unused")
        );
    }
}
