using System.Collections.Immutable;
using System.Text;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Settings;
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
    /// <exception cref="HoldfastException">What whoever carries it out would say of it, and what must not be asked for at all.</exception>
    public async Task<(string What, ImmutableArray<DestructiveAct> Acts)> JudgeAsync(AskedRequest request, Person by, CancellationToken cancellationToken)
    {
        var acts = DestructiveActs.Of(request.Method, request.Route);
        switch ($"{request.Method} {request.Route}")
        {
            case "POST /apply":
                return IsDryRun(request) ? (acts[0].Sentence, []) : await JudgeDeclarationAsync(Encoding.UTF8.GetString(request.Body), cancellationToken);
            case "POST /restore":
                return (acts[0].Sentence, request.Read(ApiJson.Default.RestoreRequest).DryRun ? [] : acts);
            case "POST /restores":
                var restore = request.Read(RestJson.Default.RestoreAsked);
                return ($"Restore {(restore.Database is { } database ? $"database {database.Name}" : restore.Snapshot)} from {restore.Vault} to {restore.Target} on {restore.Node}{(restore.Overwrite == true ? ", overwriting existing files" : "")}", restore.DryRun ? [] : acts);
            case "POST /vaults/{name}/forget":
                var forget = request.Read(RestJson.Default.ForgetAsked);
                // Without a rule it is refused, which nobody has to approve.
                return forget is { DryRun: false, Keep: { Count: > 0 } keep }
                    ? ($"Forget snapshots in {request.Name("name")}, keeping {string.Join(", ", keep.Select(rule => $"{rule.Key} {rule.Value}"))}", acts) : (acts[0].Sentence, []);
            case "POST /vaults/{name}/prune":
                return (Said(acts[0], [request.Name("name")]), request.Read(RestJson.Default.PruneAsked).DryRun ? [] : acts);
            case "POST /vaults/{name}/repair":
                return (Said(acts[0], [request.Name("name")]), request.Read(RestJson.Default.RepairAsked).DryRun ? [] : acts);
            case "POST /vaults/{name}/unlock":
                return (Said(acts[0], [request.Name("name")]), request.Read(RestJson.Default.UnlockAsked).All ? acts : []);
            case "POST /access":
                var grant = request.Read(ApiJson.Default.GrantRequest);
                return ($"Grant admin access to {grant.Subject}", grant.Level == AccessLevel.Admin ? acts : []);
            case "PUT /policies/{name}":
                var policy = request.Read(PolicyJson.Default.Policy);
                new PolicyBatch([policy with { Name = request.Name("name") }], [], "").RequireUnchanged(policies.All); // Nobody is asked about what would be refused.
                return ($"Reduce the retention of policy {request.Name("name")}", Lowers(policy with { Name = request.Name("name") }) ? acts : []);
            case "PUT /people/{name}":
                return ($"Make {request.Name("name")} an administrator", AdminRules.Makes(request.Name("name"), people.Find(request.Name("name")), request.Read(RestJson.Default.PersonPut), by) ? acts : []);
            case "PUT /settings":
                var asked = request.Read(SettingsJson.Default.ManagementSettings);
                return ($"Set {settings.Require(asked, by)}", [.. ActsOf(settings.Current, asked)]);
            default:
                return (Said(acts[0], [.. request.Names.Values]), acts);
        }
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
