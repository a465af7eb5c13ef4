namespace Holdfast.Contracts.Nodes;

/// <summary>What can be done to a vault that takes its time.</summary>
public enum VaultWorkKind
{
    /// <summary>Snapshots are forgotten by rules.</summary>
    Forget,

    /// <summary>What no snapshot needs is removed.</summary>
    Prune,

    /// <summary>Snapshots are copied from another vault.</summary>
    Copy,

    /// <summary>What a far vault needs to begin with is copied from another one.</summary>
    Seed,

    /// <summary>The index is made to say what is in the packs.</summary>
    RepairIndex,

    /// <summary>What can be read is taken out of damaged packs.</summary>
    RepairPacks,

    /// <summary>Snapshots that lost data are written anew with what is left.</summary>
    RepairSnapshots,
}

/// <summary>Work on a vault, as the product's own command does it: a job carries it out, and its rehearsal says what it would do.</summary>
/// <param name="Kind">What it does.</param>
/// <param name="Keep">Of <see cref="VaultWorkKind.Forget"/>: the rules, as prune jobs have them.</param>
/// <param name="GroupBy">Of <see cref="VaultWorkKind.Forget"/>: what the rules apply to separately.</param>
/// <param name="Host">Of <see cref="VaultWorkKind.Forget"/>: heeds only the snapshots of this host.</param>
/// <param name="MaxUnused">Of <see cref="VaultWorkKind.Prune"/>: how much unused data may stay.</param>
/// <param name="From">Of <see cref="VaultWorkKind.Copy"/> and <see cref="VaultWorkKind.Seed"/>: the vault that is read.</param>
/// <param name="FromPasswordFile">The file with the password of that one.</param>
/// <param name="Snapshots">Of <see cref="VaultWorkKind.Copy"/> and <see cref="VaultWorkKind.RepairSnapshots"/>: their ids; empty for all.</param>
/// <param name="Packs">Of <see cref="VaultWorkKind.RepairPacks"/>: their ids.</param>
/// <param name="Nodes">Of <see cref="VaultWorkKind.Seed"/>: the nodes that must have a complete backup; empty for all that made one.</param>
/// <param name="SharedVolumes">Of <see cref="VaultWorkKind.Seed"/>: the shared volumes that must have one; empty for all that were present at any backup.</param>
/// <param name="All">Of <see cref="VaultWorkKind.RepairIndex"/>: reads the headers of all packs; of
/// <see cref="VaultWorkKind.RepairSnapshots"/>: removes those of which a repaired form was written.
/// A forget then ignores policies, and a prune empties the trash.</param>
public sealed record VaultWork(
    VaultWorkKind Kind, IReadOnlyDictionary<string, string>? Keep = null, string? GroupBy = null, string? Host = null, string? MaxUnused = null, string? From = null, string? FromPasswordFile = null,
    IReadOnlyList<string>? Snapshots = null, IReadOnlyList<string>? Packs = null, IReadOnlyList<string>? Nodes = null, IReadOnlyList<string>? SharedVolumes = null, bool All = false)
{
    /// <summary>The command line, without the program, for a node that lacks the job kind.</summary>
    /// <param name="vault">The options that name and open the vault.</param>
    public IReadOnlyList<string> Command(IReadOnlyList<string> vault)
    {
        var repairs = Kind is VaultWorkKind.RepairIndex or VaultWorkKind.RepairPacks or VaultWorkKind.RepairSnapshots;
        string[] how = repairs ? ["--apply"] : [];
        return ["vault", .. Words(), .. vault, .. how, .. (Kind == VaultWorkKind.RepairPacks ? Packs : Snapshots) is { Count: > 0 } names ? ["--", .. names] : (string[])[]];
    }

    private IEnumerable<string> Words() => Kind switch
    {
        VaultWorkKind.Forget or VaultWorkKind.Prune => throw new InvalidOperationException("Every node runs this as a prune job."),
        VaultWorkKind.Copy => ["copy", .. Given("--from-vault", From), .. Given("--from-password-file", FromPasswordFile)],
        VaultWorkKind.Seed =>
        [
            "seed", .. Given("--from-vault", From), .. Given("--from-password-file", FromPasswordFile),
            .. (Nodes ?? []).SelectMany(node => Given("--node", node)), .. (SharedVolumes ?? []).SelectMany(volume => Given("--shared-volume", volume)),
        ],
        VaultWorkKind.RepairIndex => ["repair", "index", .. All ? (string[])["--read-all-packs"] : []],
        VaultWorkKind.RepairPacks => ["repair", "packs"],
        _ => ["repair", "snapshots", .. All ? (string[])["--forget"] : []],
    };

    // As one word: what begins with a dash is still the value.
    private static string[] Given(string option, string? value) => value is null ? [] : [$"{option}={value}"];
}
