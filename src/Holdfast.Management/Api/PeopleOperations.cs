using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Users;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;
using static Holdfast.Management.Api.Answering;

namespace Holdfast.Management.Api;

/// <summary>Signing in and out, people, and the tokens of programs.</summary>
internal sealed class PeopleOperations(PeopleDesk desk)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        Send("POST", "/session", AccessLevel.None, "Signs in and sets a session cookie.", RestJson.Default.SignIn, RestJson.Default.SessionInfo, SignInAsync),
        Get("/session", AccessLevel.Viewer, "Returns the current session.", RestJson.Default.SessionInfo, (_, person) => Task.FromResult(new SessionInfo(person.Name, person.Level, person.Session?.Csrf, person.Session?.Expires))),
        Act("DELETE", "/session", AccessLevel.Viewer, "Signs out.", async (http, person) =>
        {
            await desk.SignOutAsync(person, http.RequestAborted);
            http.Response.Cookies.Delete(ApiRoutes.SessionCookie);
            return "Signed out.";
        }),
        Get("/people", AccessLevel.Admin, "Lists users.", RestJson.Default.IReadOnlyListPersonInfo, (_, _) =>
            Task.FromResult<IReadOnlyList<PersonInfo>>([.. desk.List().Select(person => new PersonInfo(person.Name, person.Level, person.OneTime, person.Disabled))])),
        Send("PUT", "/people/{name}", AccessLevel.Admin, "Creates or updates a user.", RestJson.Default.PersonPut, RestJson.Default.PersonDone, async (http, by, put) =>
            new PersonDone($"User {NodeApi.Part(http, "name")} saved.", await desk.PutAsync(NodeApi.Part(http, "name"), put, by, http.RequestAborted))),
        Act("DELETE", "/people/{name}", AccessLevel.Admin, "Deletes a user.", async (http, by) =>
        {
            await desk.RemoveAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            return $"User {NodeApi.Part(http, "name")} deleted and signed out.";
        }),
        Get("/tokens", AccessLevel.Admin, "Lists API tokens.", RestJson.Default.IReadOnlyListTokenInfo, (_, _) => Task.FromResult<IReadOnlyList<TokenInfo>>([.. desk.Tokens().Select(Describe)])),
        Send("POST", "/tokens", AccessLevel.Admin, "Creates an API token. The secret is returned only once.", RestJson.Default.TokenAsked, RestJson.Default.TokenMade, async (http, by, asked) =>
        {
            var (token, text) = await desk.MakeTokenAsync(asked, by, http.RequestAborted);
            return new TokenMade(Describe(token), text);
        }),
        Act("DELETE", "/tokens/{id}", AccessLevel.Admin, "Revokes an API token.", async (http, by) =>
        {
            await desk.RemoveTokenAsync(NodeApi.Part(http, "id"), by, http.RequestAborted);
            return "Token revoked.";
        }),
    ];

    private static TokenInfo Describe(TokenRecord token) => new(token.Id, token.Name, token.Level, token.Expires, token.By, token.Areas);

    private async Task<SessionInfo> SignInAsync(HttpContext http, Person nobody, SignIn asked)
    {
        if (string.IsNullOrEmpty(asked.Name) || string.IsNullOrEmpty(asked.Password)) throw new HoldfastException(ErrorKind.Invalid, "session.incomplete", "The user name or password is missing.", "Enter both.");
        var (session, secret, person) = await desk.SignInAsync(asked.Name, asked.Password, asked.NewPassword, nobody.Address, http.RequestAborted);
        // A new secret at each sign-in: one that was planted before is worth nothing after.
        http.Response.Cookies.Append(ApiRoutes.SessionCookie, secret, new CookieOptions { HttpOnly = true, Secure = ApiRoutes.IsSecure(http), SameSite = SameSiteMode.Strict, Path = "/", Expires = session.Expires });
        return new SessionInfo(person.Name, person.Level, session.Csrf, session.Expires);
    }
}
