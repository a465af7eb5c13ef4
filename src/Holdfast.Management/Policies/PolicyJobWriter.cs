using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies;

/// <summary>Writes the jobs of a policy for one of its vaults. Each item's kind adds its own keys. Pure.</summary>
internal sealed class PolicyJobWriter(Policy policy, PolicyVault vault, PolicyChecks checks, ItemHistories histories)
{
    public IEnumerable<(string Purpose, ProtectedThing? Item, JobText Text)> Write(ImmutableArray<ProtectedThing> items)
    {
        foreach (var item in items.Select(item => item.Group ?? item).DistinctBy(item => item.Key))
        {
            var (kind, stem) = (item.Class, histories.StemOf(policy.Identity, item.Stem));
            var name = PolicyNames.Of(policy.Identity, stem.Key, vault.Name, stem.Label, null);
            var backup = kind.Backup(BeginAt(item, name, kind.JobKind), policy, item);
            yield return ("backup", item, backup.Add(PolicyJobKeys.Adopted, AdoptionsOf(item)));

            if (kind.Log(BeginAt(item, $"{name}-log", kind.JobKind), policy, item, vault) is { } log)
                yield return ("log", item, log);
            if (!policy.Retention.Keep.IsEmpty)
                yield return ("prune", item, Prune(item, name + PolicyJobKeys.PruneSuffix, kind.HostOf(item, name)));
            if (policy.Verification.ProofWhen is not null)
                yield return (
                    "proof",
                    item,
                    Verify(item, name + PolicyJobKeys.VerificationSuffix, kind.HostOf(item, name))
                );
        }

        var check = PolicyNames.Of(policy.Identity, "check", vault.Name, vault.Name, "check");
        var placed = items.FirstOrDefault(item => (item.Node ?? item.Role) is not null);
        yield return ("check", null, checks.Complete(Begin(null, check, "check"), vault, placed));
    }

    private Dictionary<string, string> AdoptionsOf(ProtectedThing item) =>
        histories
            .AdoptionsOf(policy.Identity, item.Key, vault.Name)
            .ToDictionary(adoption => adoption.History, adoption => RetentionClaims.FormatTime(adoption.Until));

    private JobText Prune(ProtectedThing item, string name, string host)
    {
        var (minute, hour) = (PolicyNames.Spread(name, 60), 1 + PolicyNames.Spread(name + "h", 4));
        var sunday = string.Create(CultureInfo.InvariantCulture, $"{minute} {hour} * * 0");
        return Begin(item, name, "prune")
            .AddPlace(null, policy.Schedule)
            .Add("schedule", policy.Retention.When ?? sunday)
            .Add("zone", policy.Schedule.Zone)
            .Add("host", host)
            .Add("keep", policy.Retention.Keep)
            .Add("delay", policy.Retention.Delay);
    }

    private JobText Verify(ProtectedThing item, string name, string host) =>
        Begin(item, name, "proof")
            .AddPlace(null, policy.Schedule)
            .Add("schedule", policy.Verification.ProofWhen)
            .Add("zone", policy.Schedule.Zone)
            .Add("host", host)
            .Add("scratch", policy.Verification.Scratch)
            .Add("sample", policy.Verification.Sample)
            .Add("programs", item.Server?.Programs)
            .Add(PolicyBoot.Keys(item.Class.CanBoot ? policy.Verification : new()));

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
