using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>Decides how a policy checks each of its vaults (ADR 147). Pure.</summary>
/// <param name="vaults">The policy's vaults.</param>
/// <param name="canHeal">Whether the cluster has record format <see cref="CheckJob.HealingFormat"/>.</param>
internal sealed class PolicyChecks(Policy policy, IReadOnlyList<PolicyVault> vaults, bool canHeal)
{
    private const string ReadPeriod = "30d";

    // Two checks that differ only in these keys do the same work.
    private static readonly string[] OwnKeys = ["policy", "zone", "history", .. PolicyJobKeys.NewKeys];

    private bool IsOff => policy.Verification.CheckWhen == PolicyVerification.OnDemand;

    private bool ReadsByDefault => !IsOff && policy.Verification.CheckRead is null;

    /// <summary>Whether earlier releases would refuse the policy's keys.</summary>
    public static bool NeedsHealingFormat(Policy policy) =>
        policy.Verification is { CheckRead: { } read } verification
        && (read == PolicyVerification.ReadNone || verification.CheckWhen is null || policy.Fleet is not null);

    /// <summary>Whether another policy's job does the work of a default check, which is then not created.</summary>
    public static bool IsDoneBy(PolicyJob check, RoleSpec other) =>
        check.IsDefaultCheck
        && other is { Deleting: false, Desired: DesiredState.Online, Resources: [var job] }
        && PolicyPlan.PolicyIdOf(other) is { } owner
        && owner != PolicyPlan.PolicyIdOf(check.Role)
        && WorkOf(job).SequenceEqual(WorkOf(check.Role.Resources[0]))
        && other.Affinity.SequenceEqual(check.Role.Affinity)
        // Each node may have its own vault under one path.
        && (VaultPlace.IsOnServer(job.Text("vault")!) || other.PossibleOwners.SequenceEqual(check.Role.PossibleOwners));

    /// <summary>Adds the place, the schedule and the work to a check job.</summary>
    /// <param name="item">Any item of the policy. Its backups show where a directory can be opened.</param>
    public JobText Complete(JobText job, PolicyVault vault, ProtectedThing? item)
    {
        var (when, read) = (policy.Verification.CheckWhen, policy.Verification.CheckRead);
        var findsPlace = (when is null && policy.Schedule.Required.IsEmpty) || IsCopyInDirectory(vault);
        if (findsPlace && vault.Node is { } node)
            job.Add("possible-owners", [node]);
        else
            job.AddPlace(findsPlace && !VaultPlace.IsOnServer(vault.Location) ? item : null, policy.Schedule);

        // The default prunes start before 05:00.
        job.Add("schedule", when ?? $"{PolicyNames.Spread(vault.Location, 60)} 6 * * *")
            .Add("zone", policy.Schedule.Zone);
        if (canHeal && SamplesByDefault(vault))
            read = VaultPlace.MeteredSample;
        if (read is not (null or PolicyVerification.ReadNone))
            job.Add("read", read).Add("history", $"/var/lib/holdfast/{job.Name}.read");
        if (!canHeal)
            return job;

        var others = vaults.Where(other => other.Location != vault.Location).ToList();
        return job.Add("read-period", ReadsByDefault && !IsMetered(vault) ? ReadPeriod : null)
            .Add("heal-from", others.ConvertAll(other => other.Location))
            .Add(CheckJob.HealPasswordsKey, others.ConvertAll(other => other.PasswordFile));
    }

    public IEnumerable<PolicyProblem> Warnings()
    {
        if (IsOff)
            yield return new("verification.checkWhen", "is off, so damage to a vault would go undetected.");
        if (!ReadsByDefault)
            yield break;

        if (!canHeal && !policy.Things.IsEmpty)
            yield return new(
                "verification.checkRead",
                "is not set, and checks only confirm that all packs are present until the upgrade is finished. "
                    + "After 'holdfast cluster upgrade --finish', the new check waits for 'holdfast policy confirm'."
            );
        foreach (var vault in vaults.Where(IsMetered))
            yield return new(
                "verification.checkRead",
                $"is not set, and reading vault {vault.Name} may cost money, so its check "
                    + (
                        SamplesByDefault(vault)
                            ? "reads at most 100 MB a day"
                            : "only confirms that all packs are present"
                    )
                    + ". To read more, set a share such as 4%."
            );
    }

    // A schedule of the user's own may run many times a day.
    private bool SamplesByDefault(PolicyVault vault) =>
        IsMetered(vault) && ReadsByDefault && policy.Verification.CheckWhen is null;

    private bool IsCopyInDirectory(PolicyVault vault) =>
        policy.CopyTo(vault.Name) is not null && !VaultPlace.IsOnServer(vault.Location);

    private static bool IsMetered(PolicyVault vault) => VaultPlace.IsMetered(vault.Location);

    private static IEnumerable<(string, PropertyValue)> WorkOf(ResourceSpec job) =>
        job.Properties.ExceptBy(OwnKeys, property => property.Key).Select(property => (property.Key, property.Value));
}
