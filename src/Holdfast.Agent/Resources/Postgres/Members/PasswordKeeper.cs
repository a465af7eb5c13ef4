namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Undoes changes to the passwords of Holdfast's accounts, on the primary of one term.</summary>
internal sealed class PasswordKeeper(LocalMember member, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly RetrySchedule _schedule = new(time, Interval, Interval);
    private bool _isFailing;
    private long _tried;

    public async Task KeepAsync(CancellationToken cancellationToken)
    {
        var revision = member.Credentials.Revision;
        if (!_schedule.IsDue && revision == _tried)
            return;
        _tried = revision;
        _schedule.Postpone();
        try
        {
            var isRotation = member.AppliedSecrets is not 0 && member.AppliedSecrets != revision;
            await member.Server.RestorePasswordsAsync(isRotation ? OnRotated : OnRestored, cancellationToken);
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

    private void OnRotated(string account) => member.AddEvent("database.note", $"{account} has its new password.");

    private void OnRestored(string account) =>
        member.AddEvent(
            "database.password-restored",
            $"The password of {account} was changed, and Holdfast restored it. Exclude this account from password rotation."
        );
}
