using Holdfast.Contracts.Users;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.People;

/// <summary>
/// Signs local users in. Users change their password and second factor as part of a sign-in, so a session alone can
/// change neither.
/// </summary>
internal sealed class LocalSignIn(
    PeopleStore store,
    SessionStore sessions,
    SignInThrottle throttle,
    SignInSecrets secrets,
    Enrollments enrollments,
    SignInAlerts alerts,
    FormatGuard format,
    TimeProvider time
)
{
    public async Task<Enrollment> EnrollAsync(
        EnrollmentRequest request,
        string address,
        CancellationToken cancellationToken
    )
    {
        var user = await VerifyPasswordAsync(request.Name, request.Password, address, cancellationToken);
        await format.RequireAsync("A second factor", cancellationToken, SignInRecord.SinceFormat);
        return enrollments.Begin(user.Name);
    }

    /// <returns>The user with their session, the secret for the cookie, and the codes of a new factor.</returns>
    public async Task<(Person Person, string Secret, IReadOnlyList<string>? RecoveryCodes)> SignInAsync(
        SignIn request,
        string address,
        CancellationToken cancellationToken
    )
    {
        var user = await VerifyPasswordAsync(request.Name, request.Password, address, cancellationToken);
        var (self, state) = (new Person(user.Name, user.Level, address), store.Current.SignIn);
        var factor = state.FactorOf(user.Name);
        RequireNewPassword(user, request);
        SecondFactorRules.RequireComplete(request, factor is not null, state.RequireSecondFactor);
        var enrolled = request.NewCode is { } newCode ? enrollments.Confirm(user.Name, newCode) : null;
        var seed = factor is null ? null : await VerifyCodeAsync(factor, request.Code!, self, cancellationToken);

        var attempt = new Attempt(request, user, factor, seed, enrolled, time.GetUtcNow());
        await SaveAsync(attempt, self, cancellationToken);
        throttle.Forget(user.Name);

        var what =
            factor is null ? "signed in"
            : seed is null ? "signed in with a recovery code"
            : "signed in with a second factor";
        var factorId = request.RemoveSecondFactor ? null : (enrolled?.Record ?? factor)?.Id;
        var (session, secret) = await sessions.OpenAsync(user.Name, factorId, what, self, cancellationToken);
        return (self with { Session = session }, secret, enrolled?.RecoveryCodes);
    }

    private async Task<PersonRecord> VerifyPasswordAsync(
        string name,
        string password,
        string address,
        CancellationToken cancellationToken
    )
    {
        name = UserName.Normalize(name); // Before the throttle, or each spelling would get its own attempts.
        PersonRecord? user = null;
        return await throttle.TryPasswordAsync(name, address, IsRight, cancellationToken) ? user! : throw Refused();

        // An unknown name takes as long and gets the same answer, so that names cannot be probed.
        bool IsRight()
        {
            user = store.Current.Find(name);
            return PasswordHash.Matches(user?.Password ?? PasswordHash.OfNobody, password)
                && user is { Disabled: false };
        }
    }

    /// <returns>The seed; null for a recovery code, which works even if the seed is lost.</returns>
    private async Task<string?> VerifyCodeAsync(
        SecondFactorRecord factor,
        string code,
        Person self,
        CancellationToken cancellationToken
    )
    {
        var seed = !SecondFactorRules.IsTotp(code)
            ? null
            : await secrets.FindAsync(SignInSecrets.NameOfSeed(factor.Id), cancellationToken)
                ?? throw new HoldfastException(
                    ErrorKind.Conflict,
                    "second-factor.key-missing",
                    $"The TOTP key of {factor.User} is missing from the cluster store.",
                    "Use a recovery code, or run as root on a node: holdfast console second-factor reset NAME"
                );
        if (await throttle.TryCodeAsync(factor.User, IsRight, cancellationToken))
            return seed;
        alerts.Report(SignInSignals.WrongCode(self));
        throw CodeRefused();

        bool IsRight() => SecondFactorRules.Use(factor, seed, code, time.GetUtcNow()) is not null;
    }

    private async Task SaveAsync(Attempt attempt, Person self, CancellationToken cancellationToken)
    {
        var (request, name) = (attempt.Request, self.Name);
        var changes = string.Join(", ", attempt.Changes());
        if (attempt.Factor is null && changes.Length == 0)
            return;

        if (attempt.Enrolled is { } enrolled)
            await secrets.SaveAsync(SignInSecrets.NameOfSeed(enrolled.Record.Id), enrolled.Seed, cancellationToken);
        var hash = request.NewPassword is { } password ? PasswordHash.Make(password) : null;
        var what = changes.Length == 0 ? null : changes;
        await store.ChangeAsync(people => attempt.Apply(people, hash), what, self, cancellationToken);
        if (what is null)
            return;

        if (attempt.Enrolled is not null)
            enrollments.End(name);
        if (request.RemoveSecondFactor)
            alerts.Report(SignInSignals.FactorRemoved(name, self));
        if (attempt.Factor is { } old && (attempt.Enrolled is not null || request.RemoveSecondFactor))
            await secrets.DeleteAsync(SignInSecrets.NameOfSeed(old.Id), cancellationToken);
        await sessions.EndAsync(
            other => other.Person == name,
            $"signed out {name} everywhere else",
            self,
            cancellationToken
        );
    }

    private static void RequireNewPassword(PersonRecord user, SignIn request)
    {
        if (user.OneTime && request.NewPassword == request.Password)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "person.invalid",
                "newPassword: cannot be the one-time password, which its issuer knows.",
                "Choose another password."
            );
        if (request.NewPassword is { } newPassword)
            PeopleDesk.RequirePassword(newPassword);
        else if (user.OneTime)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "session.password-used",
                "This is a one-time password; you must set a new one.",
                "Sign in again and include newPassword."
            );
    }

    private static HoldfastException Refused() =>
        new(
            ErrorKind.Unauthenticated,
            "session.refused",
            "Incorrect user name or password.",
            "Try again, or reset the password as root on a node: holdfast console password NAME"
        );

    private static HoldfastException CodeRefused() =>
        new(
            ErrorKind.Unauthenticated,
            "session.code-refused",
            "The code is incorrect or was already used.",
            "Wait for the next code, or use a recovery code. If you have neither, ask root to reset your second factor."
        );

    /// <summary>A verified sign-in, with the user and factor as they were when it was verified.</summary>
    internal sealed record Attempt(
        SignIn Request,
        PersonRecord User,
        SecondFactorRecord? Factor,
        string? Seed,
        NewSecondFactor? Enrolled,
        DateTimeOffset At
    )
    {
        public IEnumerable<string> Changes()
        {
            if (Request.NewPassword is not null)
                yield return $"changed the password of {User.Name}";
            if (Enrolled is not null)
                yield return $"{(Factor is null ? "set up" : "replaced")} the second factor of {User.Name}";
            if (Request.RemoveSecondFactor)
                yield return $"removed the second factor of {User.Name}";
        }

        /// <summary>Verifies again within the compare-and-swap, so that a code serves only one request.</summary>
        public PeopleRecord Apply(PeopleRecord people, string? newPasswordHash)
        {
            var factor = people.SignIn.FactorOf(User.Name);
            if (people.Find(User.Name) != User || factor?.Id != Factor?.Id)
                throw Refused();
            if (factor is not null)
                factor = SecondFactorRules.Use(factor, Seed, Request.Code!, At) ?? throw CodeRefused();
            if (newPasswordHash is not null)
                people = people.With(User with { Password = newPasswordHash, OneTime = false, PasswordBy = User.Name });
            var next = Request.RemoveSecondFactor ? null : Enrolled?.Record ?? factor;
            return people with { SignIn = people.SignIn.WithFactor(User.Name, next) };
        }
    }
}
