using Holdfast.Agent.Events;
using Holdfast.Agent.History;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;

namespace Holdfast.Agent.Databases;

/// <summary>
/// Rotates a database's replication password or certificates. Open connections outlast both, and a member that is down
/// reads the new ones when it starts, so the members need no order.
/// </summary>
internal sealed class CredentialRotation(
    Func<ClusterView> currentView,
    DatabaseSecretStore secrets,
    EventJournal journal,
    TimeProvider time
)
{
    private static readonly TimeSpan ApplyLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    public async Task<string> RotateAsync(RoleName name, DatabaseRotation? step, CancellationToken cancellationToken)
    {
        var members = MemberRequests.Find(currentView(), name).PossibleOwners;
        UpgradeRequests.RequireFormat(currentView(), name, "database rotate");
        var revision = (
            await secrets.UpdateAsync(name, present => Change(name, step, present), cancellationToken)
        ).Revision;
        var message = step switch
        {
            DatabaseRotation.ReplicationPassword => $"Database {name} has a new replication password.",
            DatabaseRotation.FinishCertificates =>
                $"Database {name} has new certificates. Clients no longer need the old CA.",
            _ =>
                $"Database {name} has a second CA. Give clients both (holdfast database credentials {name} --ca), then run: "
                    + $"holdfast database rotate {name} --certificates --finish",
        };
        journal.Add("database.rotated", message, name.Value);

        var begun = time.GetTimestamp();
        while (members.Any(IsApplying) && time.GetElapsedTime(begun) < ApplyLimit)
            await Task.Delay(Poll, time, cancellationToken);
        var late = members.Where(node => !(ReportOf(node)?.SecretsRevision >= revision)).ToList();
        return late.Count == 0
            ? message
            : $"Not applied yet on {string.Join(", ", late)}, which will follow when running. {message}";

        MemberReport? ReportOf(NodeName node) => currentView().CurrentReportOf(name, node);
        bool IsApplying(NodeName node) =>
            ReportOf(node) is { State: MemberState.Primary or MemberState.Standby } report
            && report.SecretsRevision < revision;
    }

    private DatabaseSecrets Change(RoleName name, DatabaseRotation? step, DatabaseSecrets present) =>
        step switch
        {
            DatabaseRotation.ReplicationPassword => present.WithNewReplicationPassword(),
            DatabaseRotation.BeginCertificates => present.WithNextAuthority(name, time.GetUtcNow()),
            DatabaseRotation.FinishCertificates when present.NextCaCertificate is not null =>
                present.WithAuthorityReplaced(HistoryAccount.PasswordOf(present)),
            DatabaseRotation.FinishCertificates => throw MemberRequests.Refuse(
                "not-rotating",
                $"No rotation of the certificates of {name} has begun.",
                $"Begin one with: holdfast database rotate {name} --certificates"
            ),
            _ => throw new HoldfastException(ErrorKind.Invalid, "request.invalid", "step: is required."),
        };
}
