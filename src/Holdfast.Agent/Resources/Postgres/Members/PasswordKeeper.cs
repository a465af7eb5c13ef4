using Holdfast.Cluster.Nodes;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Keeps the passwords of Holdfast's accounts as they are sealed, on the primary of one term.</summary>
internal sealed class PasswordKeeper(LocalMember member, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly RetrySchedule _schedule = new(time, Interval, Interval);
    private bool _isFailing;
    private long _tried;
    private long _cleared;

    public async Task KeepAsync(MemberView view, CancellationToken cancellationToken)
    {
        var revision = member.Credentials.Revision;
        if (!_schedule.IsDue && revision == _tried)
            return;
        _tried = revision;
        _schedule.Postpone();
        try
        {
            var followsRevocation = view.Cluster.PasswordChanges.TryGetValue(view.Role, out var due) && due <= revision;
            var isRotation = followsRevocation || (member.AppliedSecrets is not 0 && member.AppliedSecrets != revision);
            await member.Server.RestorePasswordsAsync(isRotation ? OnRotated : OnRestored, cancellationToken);
            if (followsRevocation && _cleared != due)
            {
                await member.Server.EndSessionsAsync(NodeAddresses(view), cancellationToken);
                _cleared = due;
            }

            (_isFailing, member.AppliedSecrets) = (false, revision);
        }
        catch (HoldfastException failure)
        {
            // The primary serves its clients regardless.
            if (!_isFailing)
                member.AddEvent("database.password-check-failed", failure.Message);
            _isFailing = true;
        }
    }

    private static string[] NodeAddresses(MemberView view) =>
        [
            .. from node in view.Cluster.Nodes.Values
            where node.Value.Intent != NodeIntent.Evicted
            select node.Value.Address,
        ];

    private void OnRotated(string account) => member.AddEvent("database.note", $"{account} has its new password.");

    private void OnRestored(string account) =>
        member.AddEvent(
            "database.password-restored",
            $"The password of {account} was changed, and Holdfast restored it. Exclude this account from password rotation."
        );
}
