using System.Collections.Immutable;
using System.Text;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Recoveries;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Syncs;
using Holdfast.Contracts.Users;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.People;
using Holdfast.Management.Policies;
using Holdfast.Management.Settings;
using Microsoft.AspNetCore.WebUtilities;

namespace Holdfast.Management.Approvals;

/// <summary>Whether a request destroys something, where its route alone does not say so.</summary>
internal sealed class ActJudge(PolicyDesk policies, PeopleDesk people, SettingsDesk settings)
{
    private const int MostNamed = 5;

    /// <summary>What a request would destroy, one clause, and as which acts; none of them when it destroys nothing.</summary>
    /// <param name="acts">The acts that its contract lists.</param>
    /// <exception cref="HoldfastException">What whoever carries it out would say of it, and what must not be asked for at all.</exception>
    public async Task<(string What, ImmutableArray<DestructiveAct> Acts)> JudgeAsync(AskedRequest request, ImmutableArray<DestructiveAct> acts, Person by, CancellationToken cancellationToken)
    {
        if (request.Is(PolicyApi.Apply))
            return IsDryRun(request) ? (acts[0].Sentence, []) : await JudgeDeclarationAsync(Encoding.UTF8.GetString(request.Body), cancellationToken);
        if (request.BodyFor(ClusterApi.Restore) is { } backup)
            return (acts[0].Sentence, backup.DryRun ? [] : acts);
        if (request.BodyFor(SnapshotApi.Restore) is { } restore)
            return ($"Restore {(restore.Database is { } database ? $"database {database.Name}" : restore.Snapshot)} from {restore.Vault} to {restore.Target} on {restore.Node}{(restore.Overwrite == true ? ", overwriting existing files" : "")}", restore.DryRun ? [] : acts);
        if (request.BodyFor(RecoveryApi.Start) is { } start)
            return ($"Instantly restore {start.Database?.Name ?? start.Snapshot} from {start.Vault} to {start.Target} on {start.Node}", start.Kind == RecoveryKind.InstantRestore ? acts : []);
        if (request.BodyFor(DisasterRecoveryApi.Start) is { } disaster)
            return ($"Run 'recover {disaster.Scenario}' from {disaster.Vault} with plan {disaster.Fingerprint}{string.Concat(disaster.Options?.Select(option => $", {option.Key} {option.Value}") ?? [])}", acts);
        if (request.BodyFor(RecoveryApi.Export) is { } export)
            return ($"Export {export.Snapshot} from {export.Vault} to {export.Target} on {export.Node}", acts);
        if (request.BodyFor(RecoveryApi.Mirror) is { } mirror)
            return ($"Mirror disk {mirror.Disk} of {request.Name("recovery")} to {mirror.Target}{(mirror.Overwrite ? ", overwriting it" : "")}", acts);
        if (request.BodyFor(SyncApi.Undo) is { } undo)
            return ($"Restore {undo.Path ?? "all files"} at endpoint {undo.Endpoint} of sync {request.Name("sync")}{(undo.Since is { } since ? $" as of {since:u}" : "")}", undo.DryRun ? [] : acts);
        if (request.Is(ReplicatedDatabaseApi.Update))
            return ($"Change the members or settings of database {request.Name("role")}", IsDryRun(request) ? [] : acts);
        if (request.BodyFor(VaultApi.Forget) is { } forget)
        {
            // Without a rule it is refused, which nobody has to approve.
            return forget is { DryRun: false, Keep: { Count: > 0 } keep }
                ? ($"Forget snapshots in {request.Name("name")}, keeping {string.Join(", ", keep.Select(rule => $"{rule.Key} {rule.Value}"))}", acts) : (acts[0].Sentence, []);
        }

        if (request.BodyFor(AccessApi.Grant) is { } grant)
            return ($"Grant admin access to {grant.Subject}", grant.Level == AccessLevel.Admin ? acts : []);
        if (request.BodyFor(PolicyApi.Put) is { } policy)
        {
            new PolicyBatch([policy with { Name = request.Name("name") }], [], "").RequireUnchanged(policies.All); // Nobody is asked about what would be refused.
            return ($"Reduce the retention of policy {request.Name("name")}", Lowers(policy with { Name = request.Name("name") }) ? acts : []);
        }

        if (request.BodyFor(UserApi.Put) is { } user)
            return ($"Make {request.Name("name")} an administrator", AdminRules.Makes(request.Name("name"), people.Find(request.Name("name")), user, by) ? acts : []);
        if (request.BodyFor(SettingsApi.Put) is { } asked)
            return ($"Set {settings.Require(asked, by)}", [.. ActsOf(settings.Current, asked)]);

        var isHarmless = request.BodyFor(VaultApi.Prune) is { DryRun: true } || request.BodyFor(VaultApi.Repair) is { DryRun: true } || request.BodyFor(VaultApi.Unlock) is { All: false };
        return (Said(acts[0], [.. request.Names.Values]), isHarmless ? [] : acts);
    }

    private static IEnumerable<DestructiveAct> ActsOf(ManagementSettings now, ManagementSettings asked)
    {
        if (SettingsRules.Loosens(now.SecondPerson, asked.SecondPerson)) yield return DestructiveActs.SecondPersonLoosen;
        if (!SettingsRules.Shortened(now.History, asked.History).IsEmpty) yield return DestructiveActs.HistoryShorten;
    }

    // Must agree with the handler, or a real change would skip approval.
    private static bool IsDryRun(AskedRequest request) => QueryHelpers.ParseQuery(request.Query).TryGetValue("dryRun", out var said) && Booleans.Parse(said) is true;

    private async Task<(string What, ImmutableArray<DestructiveAct> Acts)> JudgeDeclarationAsync(string yaml, CancellationToken cancellationToken)
    {
        var would = await policies.WouldApplyAsync(yaml, caller: null, cancellationToken);
        IEnumerable<(string Name, string Action)> changes =
        [
            .. would.Changes.Select(change => (change.Role, change.Action)), .. (would.Calendars ?? []).Select(change => (change.Calendar, change.Action)), .. (would.Policies ?? []).Select(change => (change.Policy, change.Action)),
        ];
        var changed = changes.Where(change => change.Action is not ("create" or "unchanged")).Select(change => change.Name).ToList();
        if (changed.Count == 0) return (DestructiveActs.DeclarationChange.Sentence, []);
        var lowers = PolicyDesk.PoliciesIn(yaml).Any(Lowers);
        return (Said(DestructiveActs.DeclarationChange, changed), lowers ? [DestructiveActs.DeclarationChange, DestructiveActs.RetentionLower] : [DestructiveActs.DeclarationChange]);
    }

    private bool Lowers(Policy policy) => policies.All.FirstOrDefault(known => known.Name == policy.Name) is { } present && RetentionChange.Lowers(present.Retention, policy.Retention);

    private static string Said(DestructiveAct act, IReadOnlyList<string> names) =>
        names.Count == 0 ? act.Sentence : $"{act.Sentence}: {string.Join(", ", names.Take(MostNamed))}{(names.Count > MostNamed ? $" and {names.Count - MostNamed} more" : "")}";
}
