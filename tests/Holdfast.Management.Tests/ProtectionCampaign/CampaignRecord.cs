namespace Holdfast.Management.Tests.ProtectionCampaign;

/// <summary>What the vault must hold. Every policy has the rule <c>last</c>, so that this is exact.</summary>
internal sealed class CampaignRecord
{
    public const string Database = "orders";

    public static IReadOnlyList<string> Sources { get; } = ["docs", "mail", Database];

    public List<Intent> Policies { get; } = [];

    /// <summary>Gets the snapshots, the oldest first.</summary>
    public List<Backup> Backups { get; } = [];

    public List<Backup> Unmanaged => Backups.FindAll(backup => !CountersOf(backup).Any());

    /// <summary>Gets what the next run of all prune jobs removes.</summary>
    public List<Backup> Due =>
        [.. Backups.Except(Unmanaged).Where(backup => !CountersOf(backup).Any(policy => Keeps(policy, backup)))];

    private IEnumerable<Intent> CountersOf(Backup backup) => Policies.Where(policy => Counts(policy, backup));

    private static bool Counts(Intent policy, Backup backup) =>
        policy.Sources.Contains(backup.Source) && (backup.Maker == policy.Id || backup.Adopters.Contains(policy.Id));

    private bool Keeps(Intent policy, Backup backup) =>
        policy.IsSuspended
        || Backups
            .Where(one => one.Source == backup.Source && Counts(policy, one))
            .TakeLast(policy.Last)
            .Contains(backup);

    /// <param name="Id">The policy's first name.</param>
    public sealed record Intent(
        string Id,
        string Name,
        IReadOnlyList<string> Sources,
        int Last,
        bool IsSuspended = false
    )
    {
        public override string ToString() =>
            $"{Name} ({string.Join('+', Sources)}, last {Last}{(IsSuspended ? ", suspended" : "")})";
    }

    /// <param name="Version">What the source held.</param>
    /// <param name="Maker">The ID of its policy; null for a command.</param>
    public sealed record Backup(string Id, string Source, int Version, string? Maker)
    {
        public HashSet<string> Adopters { get; } = [];
    }
}
