namespace Holdfast.Management.People;

/// <summary>Limits the guessing of passwords and codes.</summary>
internal sealed class SignInThrottle(TimeProvider time)
{
    private readonly Throttle _passwords = new(time);

    // A code has only 6 digits, so waiting must not earn new attempts: about 100 a day remain.
    private readonly Throttle _codes = new(time, memory: TimeSpan.FromDays(1));

    /// <exception cref="HoldfastException">Code <c>session.too-many-attempts</c>.</exception>
    public async Task<bool> TryPasswordAsync(
        string user,
        string address,
        Func<bool> isRight,
        CancellationToken cancellationToken
    ) => Verdict(await _passwords.TryAsync([KeyOf(user), "address " + address], isRight, cancellationToken));

    /// <exception cref="HoldfastException">Code <c>session.too-many-attempts</c>.</exception>
    public async Task<bool> TryCodeAsync(string user, Func<bool> isRight, CancellationToken cancellationToken) =>
        Verdict(await _codes.TryAsync([KeyOf(user)], isRight, cancellationToken));

    /// <summary>Call it after a complete sign-in or a reset, never after a correct password alone.</summary>
    public void Forget(string user)
    {
        _passwords.Forget(KeyOf(user));
        _codes.Forget(KeyOf(user));
    }

    private static string KeyOf(string user) => "name " + user;

    private static bool Verdict((bool Right, TimeSpan Wait) attempt) =>
        attempt.Wait <= TimeSpan.Zero
            ? attempt.Right
            : throw new HoldfastException(
                ErrorKind.TooMany,
                "session.too-many-attempts",
                $"Too many failed sign-in attempts. Try again in {Math.Ceiling(attempt.Wait.TotalSeconds)} s.",
                "To reset a forgotten password, run as root on a node: holdfast console password NAME"
            );
}
