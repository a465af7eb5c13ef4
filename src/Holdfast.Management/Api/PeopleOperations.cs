using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Users;
using Holdfast.Hosting;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>Signing in and out, people, and the tokens of programs.</summary>
internal sealed class PeopleOperations(PeopleDesk desk, PeopleStore store, LocalSignIn signIn, SecondFactors factors)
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
            new PersonDone($"User {NodeApi.Part(http, "name")} saved.{(put.Disabled == true ? RemainingTokens(http) : "")}", await desk.PutAsync(NodeApi.Part(http, "name"), put, by, http.RequestAborted))),
        UserApi.Delete.HandledBy(async (http, by) =>
        {
            await desk.RemoveAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            return $"User {NodeApi.Part(http, "name")} deleted and signed out.{RemainingTokens(http)}";
        }),
        SecondFactorApi.Enroll.HandledBy((http, nobody, asked) => signIn.EnrollAsync(asked, nobody.Address, http.RequestAborted)),
        SecondFactorApi.GetPolicy.HandledBy((_, _) => Task.FromResult(new SecondFactorPolicy(store.Current.SignIn.RequireSecondFactor))),
        SecondFactorApi.PutPolicy.HandledBy(async (http, by, policy) => new Done(await factors.SetRequiredAsync(policy.Required, by, http.RequestAborted))),
        SecondFactorApi.Reset.HandledBy((http, by) => factors.ResetAsync(NodeApi.Part(http, "name"), by, http.RequestAborted)),
        UserApi.ListTokens.HandledBy((_, _) => Task.FromResult<IReadOnlyList<TokenInfo>>([.. desk.Tokens().Select(Describe)])),
        UserApi.CreateToken.HandledBy(async (http, by, asked) =>
        {
            var (token, text) = await desk.MakeTokenAsync(asked, by, http.RequestAborted);
            return new TokenMade(Describe(token), text);
        }),
        UserApi.RevokeToken.HandledBy(async (http, by) =>
        {
            await desk.RemoveTokenAsync(NodeApi.Part(http, "id"), by, http.RequestAborted);
            return "Token revoked.";
        }),
    ];

    private string RemainingTokens(HttpContext http) =>
        desk.Tokens().Where(token => token.By == NodeApi.Part(http, "name")).Select(token => token.Name).ToList() is [_, ..] names
            ? $" Their API tokens stay valid until you revoke them: {string.Join(", ", names)}." : "";

    private TokenInfo Describe(TokenRecord token) => new(token.Id, token.Name, token.Level, token.Expires, token.By, token.Areas, desk.LastUseOf(token));

    private SessionInfo Describe(Person person)
    {
        var (state, account) = (store.Current.SignIn, person.Session?.Person ?? "");
        var sso = state.FindSsoUser(account);
        return new SessionInfo(sso?.Name ?? person.Name, person.Level, person.Session?.Csrf, person.Session?.Expires, sso is not null, state.FactorOf(account)?.RecoveryCodes.Length);
    }

    private async Task<SessionInfo> SignInAsync(HttpContext http, Person nobody, SignIn asked)
    {
        if (string.IsNullOrEmpty(asked.Name) || string.IsNullOrEmpty(asked.Password)) throw new HoldfastException(ErrorKind.Invalid, "session.incomplete", "The user name or password is missing.", "Enter both.");
        var (person, secret, recoveryCodes) = await signIn.SignInAsync(asked, nobody.Address, http.RequestAborted);
        ApiRoutes.SetSessionCookie(http, secret, person.Session!.Expires);
        return Describe(person) with { RecoveryCodes = recoveryCodes };
    }
}
