using Holdfast.Cluster;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Users;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>Signing in and out, people, and the tokens of programs.</summary>
internal sealed class PeopleOperations(PeopleDesk desk)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        UserApi.SignIn.HandledBy(SignInAsync),
        UserApi.GetSession.HandledBy((_, person) => Task.FromResult(new SessionInfo(person.Name, person.Level, person.Session?.Csrf, person.Session?.Expires))),
        UserApi.SignOut.HandledBy(async (http, person) =>
        {
            await desk.SignOutAsync(person, http.RequestAborted);
            http.Response.Cookies.Delete(ApiRoutes.SessionCookie);
            return "Signed out.";
        }),
        UserApi.List.HandledBy((_, _) =>
            Task.FromResult<IReadOnlyList<PersonInfo>>([.. desk.List().Select(person => new PersonInfo(person.Name, person.Level, person.OneTime, person.Disabled))])),
        UserApi.Put.HandledBy(async (http, by, put) =>
            new PersonDone($"User {NodeApi.Part(http, "name")} saved.", await desk.PutAsync(NodeApi.Part(http, "name"), put, by, http.RequestAborted))),
        UserApi.Delete.HandledBy(async (http, by) =>
        {
            await desk.RemoveAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            return $"User {NodeApi.Part(http, "name")} deleted and signed out.";
        }),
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
