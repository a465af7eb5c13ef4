using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies;

/// <summary>Writes the jobs of a policy for one of its vaults. Each item's kind adds its own keys. Pure.</summary>
/// <param name="first">The policy's first vault, from which its copies are made.</param>
internal sealed class PolicyJobWriter(
    Policy policy,
    PolicyVault vault,
    PolicyVault first,
    PolicyChecks checks,
    ItemHistories histories
)
{
    private readonly PolicyCopyTarget? _copy = policy.CopyTo(vault.Name);
    private readonly PolicyRetention _retention = policy.RetentionIn(vault.Name);

    /// <summary>Gets whether a job could run on a node that lacks the vault's directory.</summary>
    public bool HasSeveralNodes { get; init; }

    /// <summary>Whether retention would keep a period of log. Counted rules keep single base backups.</summary>
    public static bool KeepsLog(PolicyRetention retention) =>
        retention.Keep.IsEmpty
        || (KeepSpan.TryParse(retention.Keep.GetValueOrDefault("within") ?? "", out var window) && !window.IsZero);

    public IEnumerable<(string Purpose, ProtectedThing? Item, JobText Text)> Write(ImmutableArray<ProtectedThing> items)
    {
        foreach (var item in items.Select(item => item.Group ?? item).DistinctBy(item => item.Key))
        {
            foreach (var (purpose, text) in JobsOf(item))
                yield return (purpose, item, text);
        }

        var check = PolicyNames.Of(policy.Identity, "check", vault.Name, vault.Name, "check");
        var placed = items.FirstOrDefault(item => (item.Node ?? item.Role) is not null);
        yield return ("check", null, checks.Complete(Begin(null, check, "check"), vault, placed));
    }

    private List<(string Purpose, JobText Text)> JobsOf(ProtectedThing item)
    {
        var stem = histories.StemOf(policy.Identity, item.Stem);
        var backup = PolicyNames.Of(policy.Identity, stem.Key, (_copy is null ? vault : first).Name, stem.Label, null);
        var copy = PolicyNames.Of(policy.Identity, stem.Key, vault.Name, $"{stem.Label} copy", null);
        var (name, host) = (_copy is null ? backup : copy, item.Class.HostOf(item, backup));
        var logJob = item.HasWal && KeepsLog(_retention) ? $"{backup}-log" : null;
        var jobs = _copy is null
            ? Backups(item, name)
            : [("copy", Copy(item, name, _copy).Add("from-host", host).Add(CopyJob.LogJobKey, logJob))];
        if (!_retention.Keep.IsEmpty)
            jobs.Add(("prune", Prune(item, name + PolicyJobKeys.PruneSuffix, host)));
        if (policy.Verification.ProofWhen is not null)
            jobs.Add(("proof", Verify(item, name + PolicyJobKeys.VerificationSuffix, host)));
        return jobs;
    }

    private List<(string Purpose, JobText Text)> Backups(ProtectedThing item, string name)
    {
        var kind = item.Class;
        var job = kind.Backup(BeginAt(item, name, kind.JobKind), policy, item)
            .Add(PolicyJobKeys.Adopted, AdoptionsOf(item));
        return kind.Log(BeginAt(item, $"{name}-log", kind.JobKind), policy, item, vault) is { } log
            ? [("backup", job), ("log", log)]
            : [("backup", job)];
    }

    // A copy holds what the first vault has adopted too.
    private Dictionary<string, string> AdoptionsOf(ProtectedThing item) =>
        histories
            .AdoptionsOf(policy.Identity, item.Key, vault.Name)
            .Concat(_copy is null ? [] : histories.AdoptionsOf(policy.Identity, item.Key, first.Name))
            .GroupBy(adoption => adoption.History, adoption => adoption.Until)
            .ToDictionary(history => history.Key, history => RetentionClaims.FormatTime(history.Max()));

    private JobText Copy(ProtectedThing item, string name, PolicyCopyTarget copy)
    {
        var minutes = Math.Clamp(Math.Floor((copy.Rpo ?? policy.Rpo)?.TotalMinutes / 3 ?? 60), 1, 60);

        // A directory is where the item's backups are written.
        var job = VaultPlace.IsOnServer(first.Location)
            ? BeginAtVault(item, name, "copy")
            : BeginAt(item, name, "copy");
        return job.Add("schedule", copy.Schedule ?? $"every {Durations.Format(TimeSpan.FromMinutes(minutes))}")
            .Add("zone", policy.Schedule.Zone)
            .Add("window", copy.Window)
            .Add("bandwidth", copy.Bandwidth)
            .Add("from-vault", first.Location)
            .Add("from-password-file", first.PasswordFile)
            .Add(PolicyJobKeys.Adopted, AdoptionsOf(item));
    }

    private JobText Prune(ProtectedThing item, string name, string host)
    {
        var (minute, hour) = (PolicyNames.Spread(name, 60), 1 + PolicyNames.Spread(name + "h", 4));
        var sunday = string.Create(CultureInfo.InvariantCulture, $"{minute} {hour} * * 0");
        return BeginAtVault(item, name, "prune")
            .Add("schedule", _retention.When ?? sunday)
            .Add("zone", policy.Schedule.Zone)
            .Add("host", host)
            .Add("keep", _retention.Keep)
            .Add("delay", _retention.Delay);
    }

    private JobText Verify(ProtectedThing item, string name, string host) =>
        BeginAtVault(item, name, "proof")
            .Add("schedule", policy.Verification.ProofWhen)
            .Add("zone", policy.Schedule.Zone)
            .Add("host", host)
            .Add("scratch", policy.Verification.Scratch)
            .Add("sample", policy.Verification.Sample)
            .Add("programs", item.Server?.Programs)
            .Add(PolicyBoot.Keys(item.Class.CanBoot ? policy.Verification : new()));

    private JobText BeginAtVault(ProtectedThing item, string name, string run)
    {
        var job = Begin(item, name, run);
        if (VaultPlace.IsOnServer(vault.Location))
            return job.AddPlace(null, policy.Schedule);

        // A policy's required nodes must reach its first vaults, but a directory for copies may be on any node.
        if (_copy is not null)
            return vault.Node is null ? job.AddPlace(item, policy.Schedule) : job.Add("possible-owners", [vault.Node]);
        if (vault.Node is null || !HasSeveralNodes || !policy.Schedule.Required.IsEmpty)
            return job.AddPlace(null, policy.Schedule);

        // Each node may have its own vault under one path, so the place of the item's backups comes first.
        return (item.Node ?? item.Role) is null
            ? job.Add("possible-owners", [vault.Node])
            : job.AddPlace(item, policy.Schedule);
    }

    private JobText BeginAt(ProtectedThing item, string name, string run) =>
        Begin(item, name, run).AddPlace(item, policy.Schedule);

    private JobText Begin(ProtectedThing? item, string name, string run) =>
        new JobText(name, run)
            .Add(PolicyJobKeys.Policy, policy.Name)
            .Add(PolicyJobKeys.PolicyId, policy.Identity == policy.Name ? null : policy.Identity)
            .Add(PolicyJobKeys.Item, item?.Key)
            .Add("vault", vault.Location)
            .Add("password-file", vault.PasswordFile)
            .Add("user", policy.User)
            .Add("desired", policy.Suspended ? "offline" : "online");
}
