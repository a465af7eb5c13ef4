using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary>The part of a vault to repair. They are repaired in this order.</summary>
public enum RepairPart
{
    Index,
    Packs,
    Snapshots,
}

/// <summary><c>run: repair</c> repairs one part of a vault.</summary>
/// <param name="Ids">The packs, or the snapshots. No snapshots means all.</param>
public sealed record RepairJob(
    JobVault Vault,
    RepairPart Part,
    IReadOnlyList<string> Ids,
    bool ReadAllPacks = false,
    bool Forget = false
) : VaultJob(Vault), IWritableJob
{
    public static JobKind<RepairJob> Kind { get; } =
        new(
            "repair",
            [
                .. JobVault.Properties,
                Text(
                    "part",
                    "What to repair: index, packs or snapshots, in this order. A job always applies the repair; 'holdfast vault repair' previews it."
                ),
                Text("read-all-packs", "When repairing the index, read all pack headers: on or off (the default)."),
                List("packs", "IDs of the damaged packs. Their readable data is salvaged, and then they are removed."),
                SharedKeys.Snapshots,
                Text(
                    "forget",
                    "Remove the original of each repaired snapshot, and the damaged snapshot files in snapshots: on or off (the default)."
                ),
            ],
            Read
        )
        {
            SinceFormat = 2,
        };

    public JobOptionsWriter Write() =>
        Vault
            .Write(Kind)
            .Add("part", Part.ToString().ToLowerInvariant())
            .Add(Part == RepairPart.Packs ? "packs" : "snapshots", Ids)
            .Add("read-all-packs", ReadAllPacks)
            .Add("forget", Forget);

    private static RepairJob Read(JobOptionsReader reader)
    {
        var (vault, part) = (
            JobVault.Read(reader),
            reader.Required("part", "a repair job needs index, packs or snapshots")
        );
        var otherPart = $"does not apply to part: {part}.";
        switch (part)
        {
            case "index":
                reader.RefuseAny(otherPart, "packs", "snapshots", "forget");
                return new(vault, RepairPart.Index, [], ReadAllPacks: reader.Switch("read-all-packs"));
            case "packs":
                reader.RefuseAny(otherPart, "read-all-packs", "snapshots", "forget");
                reader.Require("packs", "'holdfast vault check' lists the damaged packs");
                return new(vault, RepairPart.Packs, reader.List("packs"));
            case "snapshots":
                reader.RefuseAny(otherPart, "read-all-packs", "packs");
                // In a later attempt, "latest" would be another snapshot.
                foreach (var id in reader.List("snapshots").Where(id => !id.All(char.IsAsciiHexDigit)))
                    reader.Refuse("snapshots", $"has '{id}', which is not a snapshot ID.");
                return new(vault, RepairPart.Snapshots, reader.Selection("snapshots"), Forget: reader.Switch("forget"));
            case not "":
                reader.Refuse("part", $"is '{part}'; it must be index, packs or snapshots.");
                break;
        }

        return new(vault, RepairPart.Index, []);
    }
}
