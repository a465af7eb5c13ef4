using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Effects;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Recoveries;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Syncs;
using Holdfast.Contracts.Users;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.People;
using Holdfast.Management.Settings;

namespace Holdfast.Management.Approvals;

/// <summary>Narrows what a route can do to what one request would do, given its body and the current state.</summary>
internal sealed class RequestJudge(
    DeclarationJudge declarations,
    PeopleDesk people,
    SettingsDesk settings,
    Func<CancellationToken, Task<UnfinishedRecoveryList>> listUnfinished
)
{
    /// <exception cref="HoldfastException">The handler would refuse the request, so nobody is asked to approve it.</exception>
    public async Task<Impact> JudgeAsync(
        AskedRequest request,
        Contract contract,
        Person by,
        CancellationToken cancellationToken
    )
    {
        if (request.IsDryRun(contract))
            return new(contract.Effects, contract.Summary);
        if (request.Is(PolicyApi.Apply))
            return await declarations.OfApplyAsync(request.Text(), cancellationToken);
        if (request.Is(JobApi.Run))
            return await declarations.OfRunAsync(request.Name("job"), cancellationToken);
        if (request.Is(RoleApi.AddResource))
            return DeclarationJudge.OfAddedResource(request.Name("role"), request.Text());
        if (request.Is(RoleApi.Delete))
            return await declarations.OfDeletionAsync(request.Name("role"), cancellationToken);
        if (request.BodyFor(PolicyApi.Put) is { } policy)
            return declarations.OfPolicy(policy with { Name = request.Name("name") });
        if (request.BodyFor(VaultApi.Put) is { } vault)
            return declarations.OfVault(request.Name("name"), vault, impact =>
                impact.FindApproval(settings.Current.SecondPerson) is not null
            );
        if (request.BodyFor(SettingsApi.Put) is { } asked)
            return new(contract.Effects, $"Set {settings.Require(asked, by)}", [.. ActsOf(settings.Current, asked)]);

        var isHarmless = IsHarmless(request, by) || await ResumesAsync(request, cancellationToken);
        return new(
            contract.Effects,
            Describe(request) ?? DeclarationJudge.Describe(contract.Acts[0], [.. request.Names.Values]),
            isHarmless ? [] : contract.Acts
        );
    }

    private static string? Describe(AskedRequest request)
    {
        if (request.BodyFor(SnapshotApi.Restore) is { } restore)
            return $"Restore {(restore.Database is { } database ? $"database {database.Name}" : restore.Snapshot)} "
                + $"from {restore.Vault} to {restore.Target} on {restore.Node}"
                + (restore.Overwrite == true ? ", overwriting existing files" : "");
        if (request.BodyFor(RecoveryApi.Start) is { } start)
            return $"Instantly restore {start.Database?.Name ?? start.Snapshot} from {start.Vault} to {start.Target} on {start.Node}";
        if (request.BodyFor(DisasterRecoveryApi.Start) is { } disaster)
            return $"Run 'recover {disaster.Scenario}' from {disaster.Vault} with plan {disaster.Fingerprint}"
                + string.Concat(disaster.Options?.Select(option => $", {option.Key} {option.Value}") ?? []);
        if (request.BodyFor(RecoveryApi.Export) is { } export)
            return $"Export {export.Snapshot} from {export.Vault} to {export.Target} on {export.Node}";
        if (request.BodyFor(RecoveryApi.Mirror) is { } mirror)
            return $"Mirror disk {mirror.Disk} of {request.Name("recovery")} to {mirror.Target}"
                + (mirror.Overwrite ? ", overwriting it" : "");
        if (request.BodyFor(SyncApi.Undo) is { } undo)
            return $"Restore {undo.Path ?? "all files"} at endpoint {undo.Endpoint} of sync {request.Name("sync")}"
                + (undo.Since is { } since ? $" as of {since:u}" : "");
        if (request.BodyFor(ReplicatedDatabaseApi.Create) is { } created)
            return $"Restore a backup as the new database {created.Name}";
        if (request.Is(ReplicatedDatabaseApi.Update))
            return $"Change the members or settings of database {request.Name("role")}";
        if (request.BodyFor(VaultApi.Forget) is { Keep: { } keep } forget)
            return $"Forget snapshots in {request.Name("name")}, keeping "
                + string.Join(", ", keep.Select(rule => $"{rule.Key} {rule.Value}"))
                + (forget.IgnorePolicies ? ", even if a policy keeps them" : "");
        if (request.BodyFor(PolicyApi.Rename) is { } rename)
            return $"Rename policy {request.Name("name")} to {rename.Name}";
        if (request.Is(PolicyApi.Confirm))
            return $"Overwrite or delete the jobs that differ from policy {request.Name("name")}";
        if (request.BodyFor(RetentionApi.Adopt) is { } adopt)
            return $"Put {(adopt.Histories is { } ids ? $"histories {string.Join(", ", ids)}" : "earlier snapshots")} "
                + $"under the retention of policy {request.Name("name")}";
        if (request.BodyFor(RetentionApi.Expire) is { } expire)
            return $"Forget the snapshots of history {expire.History} in vault {request.Name("name")}";
        if (request.BodyFor(RetentionApi.AcceptChange) is { } change)
            return $"Accept the suspect change in snapshot {change.Snapshot} of vault {request.Name("name")}";
        if (request.BodyFor(RetentionApi.AcceptLoss) is { } loss)
            return $"Give up the missing snapshots {(loss.Snapshots is { } lost ? $"{string.Join(", ", lost)} " : "")}"
                + $"of vault {request.Name("name")}";
        if (request.Is(FleetApi.AcceptChange))
            return $"Accept the suspect change on fleet machine {request.Name("name")}";
        if (request.BodyFor(FleetApi.Restore) is { } files)
            return $"Restore {(files.Paths is [_, ..] paths ? string.Join(", ", paths) : "all files")} of snapshot "
                + $"{files.Snapshot} to {files.Target} on fleet machine {request.Name("name")}, overwriting existing files";
        if (request.Is(FleetApi.PutMachine))
            return $"Change the labels and limits of fleet machine {request.Name("name")}";
        if (request.Is(FleetApi.Forget))
            return $"Delete snapshot {request.Name("id")} of fleet machine {request.Name("name")}";
        if (request.Is(FleetApi.Delete))
            return $"Delete fleet machine {request.Name("name")} and all its backups";
        if (request.BodyFor(AccessApi.Grant) is { } grant)
            return $"Grant admin access to {grant.Subject}";
        if (request.BodyFor(SsoApi.Put) is { } sso)
            return $"Let the groups of {sso.Issuer} grant access, which can make administrators";
        if (request.Is(SsoApi.Delete))
            return "Turn single sign-on off, and revoke the access of its users";
        if (request.Is(SsoApi.RevokeUser))
            return $"Revoke the sessions and API tokens of SSO user {request.Name("id")}";
        if (request.BodyFor(SsoApi.Link) is { } link)
            return $"Count user {request.Name("name")} and the SSO subject {link.Subject} as one person";
        if (request.Is(SsoApi.Unlink))
            return $"Count user {request.Name("name")} and their SSO account as two people";
        return request.Is(UserApi.Put) ? $"Make {request.Name("name")} an administrator" : null;
    }

    private static IEnumerable<DestructiveAct> ActsOf(ManagementSettings now, ManagementSettings asked)
    {
        if (SettingsRules.Loosens(now.SecondPerson, asked.SecondPerson))
            yield return DestructiveActs.SecondPersonLoosen;
        if (!SettingsRules.Shortened(now.History, asked.History).IsEmpty)
            yield return DestructiveActs.HistoryShorten;
    }

    // Any request that is not listed here performs all acts of its route.
    private bool IsHarmless(AskedRequest request, Person by) =>
        request.BodyFor(ClusterApi.Restore) is { DryRun: true }
        || request.BodyFor(SnapshotApi.Restore) is { DryRun: true }
        || request.BodyFor(SyncApi.Undo) is { DryRun: true }
        || request.BodyFor(VaultApi.Prune) is { DryRun: true }
        || request.BodyFor(VaultApi.EmptyTrash) is { DryRun: true }
        || request.BodyFor(VaultApi.Repair) is { DryRun: true }
        || request.BodyFor(VaultApi.Forget) is { DryRun: true } or { Keep: null or { Count: 0 } }
        || request.BodyFor(VaultApi.Unlock) is { All: false }
        || request.BodyFor(ReplicatedDatabaseApi.Upgrade) is { DryRun: true }
        || request.BodyFor(ReplicatedDatabaseApi.Create) is { Restore: null or { Count: 0 } }
        || request.BodyFor(RecoveryApi.Start) is { Kind: not RecoveryKind.InstantRestore }
        || request.BodyFor(AccessApi.Grant) is { Level: not AccessLevel.Admin }
        || (
            request.BodyFor(UserApi.Put) is { } user
            && !AdminRules.Makes(request.Name("name"), people.Find(request.Name("name")), user, by)
        );

    // The fingerprint of a resumption names the unfinished recovery, so it can start no other.
    private async Task<bool> ResumesAsync(AskedRequest request, CancellationToken cancellationToken) =>
        request.BodyFor(DisasterRecoveryApi.Start) is { Fingerprint: { } fingerprint }
        && (await listUnfinished(cancellationToken)).Recoveries.Any(unfinished =>
            (unfinished.Plan with { Resumes = unfinished.Id }).Fingerprint == fingerprint
        );
}
