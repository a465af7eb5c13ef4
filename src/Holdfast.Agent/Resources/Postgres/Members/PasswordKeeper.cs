namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Undoes changes to the passwords of Holdfast's accounts, on the primary of one term.</summary>
internal sealed class PasswordKeeper(LocalMember member, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly RetrySchedule _schedule = new(time, Interval, Interval);
    private bool _isFailing;

    public async Task KeepAsync(CancellationToken cancellationToken)
    {
        if (!_schedule.IsDue)
            return;
        _schedule.Postpone();
        try
        {
            await member.Server.RestorePasswordsAsync(OnRestored, cancellationToken);
            _isFailing = false;
        }
        catch (HoldfastException failure)
        {
            // The primary serves its clients regardless.
            if (!_isFailing)
                member.AddEvent("database.password-check-failed", failure.Message);
            _isFailing = true;
        }
    }

    private void OnRestored(string account) =>
        member.AddEvent(
            "database.password-restored",
            $"The password of {account} was changed, and Holdfast restored it. Exclude this account from password rotation."
        );
}
