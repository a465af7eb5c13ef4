using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Users;
using Holdfast.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>Signing in and out, people, and the tokens of programs.</summary>
internal sealed class PeopleOperations(
    PeopleDesk desk, TokenService tokens, PeopleStore store, LocalSignIn signIn, SecondFactors factors,
    AuditClient audit)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        UserApi.SignIn.HandledBy(SignInAsync),
        UserApi.GetSession.HandledBy((_, person) => Task.FromResult(Describe(person))),
        UserApi.SignOut.HandledBy(async (http, person) =>
        {
            await desk.SignOutAsync(person, http.RequestAborted);
            http.Response.Cookies.Delete(ApiRoutes.SessionCookie);
            return "Signed out.";
        }),
        UserApi.List.HandledBy((_, _) =>
            Task.FromResult<IReadOnlyList<PersonInfo>>([.. desk.List().Select(person => new PersonInfo(person.Name, person.Level, person.OneTime, person.Disabled, desk.HasSecondFactor(person.Name)))])),
        UserApi.Put.HandledBy(async (http, by, put) =>
        {
            var name = NodeApi.Part(http, "name");
            var disables = put.Disabled == true && desk.Find(name) is { Disabled: false };
            var message = $"User {name} saved.{(disables ? desk.DescribeEndingTokens(name) : "")}";
            return new PersonDone(message, await desk.PutAsync(name, put, by, http.RequestAborted));
        }),
        UserApi.Delete.HandledBy(async (http, by) =>
        {
            var name = NodeApi.Part(http, "name");
            var message = $"User {name} deleted and signed out.{desk.DescribeEndingTokens(name)}";
            await desk.RemoveAsync(name, by, http.RequestAborted);
            return message;
        }),
        SecondFactorApi.Enroll.HandledBy((http, nobody, asked) =>
            AuditFailureAsync(asked.Name, nobody, signIn.EnrollAsync(asked, nobody.Address, http.RequestAborted))),
        SecondFactorApi.GetPolicy.HandledBy((_, _) => Task.FromResult(new SecondFactorPolicy(store.Current.SignIn.RequireSecondFactor))),
        SecondFactorApi.PutPolicy.HandledBy(async (http, by, policy) => new Done(await factors.SetRequiredAsync(policy.Required, by, http.RequestAborted))),
        SecondFactorApi.Reset.HandledBy((http, by) => factors.ResetAsync(NodeApi.Part(http, "name"), by, http.RequestAborted)),
        UserApi.ListTokens.HandledBy((http, _) => tokens.ListAsync(http.RequestAborted)),
        UserApi.CreateToken.HandledBy((http, by, asked) => tokens.CreateAsync(asked, by, http.RequestAborted)),
        UserApi.TransferToken.HandledBy(async (http, by, asked) =>
            new Done(await tokens.TransferAsync(NodeApi.Part(http, "id"), asked.User, by, http.RequestAborted))),
        UserApi.RevokeToken.HandledBy(async (http, by) =>
        {
            await tokens.RevokeAsync(NodeApi.Part(http, "id"), by, http.RequestAborted);
            return "Token revoked.";
        }),
    ];

    private async Task<T> AuditFailureAsync<T>(string name, Person nobody, Task<T> attempt)
    {
        try
        {
            return await attempt;
        }
        catch (HoldfastException refusal)
            when (refusal.Code is "session.refused" or "session.code-refused" or "session.too-many-attempts")
        {
            // A name that is no user's may be a password in the wrong field.
            var who = desk.Find(UserName.Normalize(name))?.Name ?? "an unknown user";
            await audit.RecordRefusalAsync(new(who, nobody.Address, "sign-in"), refusal);
            throw;
        }
    }

    private SessionInfo Describe(Person person)
    {
        var (state, account) = (store.Current.SignIn, person.Session?.Person ?? "");
        var sso = state.FindSsoUser(account);
        return new SessionInfo(sso?.Name ?? person.Name, person.Level, person.Session?.Csrf, person.Session?.Expires, sso is not null, state.FactorOf(account)?.RecoveryCodes.Length);
    }

    private async Task<SessionInfo> SignInAsync(HttpContext http, Person nobody, SignIn asked)
    {
        if (string.IsNullOrEmpty(asked.Name) || string.IsNullOrEmpty(asked.Password)) throw new HoldfastException(ErrorKind.Invalid, "session.incomplete", "The user name or password is missing.", "Enter both.");
        var (person, secret, recoveryCodes) =
            await AuditFailureAsync(asked.Name, nobody, signIn.SignInAsync(asked, nobody.Address, http.RequestAborted));
        ApiRoutes.SetSessionCookie(http, secret, person.Session!.Expires);
        return Describe(person) with { RecoveryCodes = recoveryCodes };
    }
}
