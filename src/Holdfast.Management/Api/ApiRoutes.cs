using System.Security.Cryptography;
using System.Text;
using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Settings;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Holdfast.Management.Api;

/// <summary>Routes requests to operations: who it is, whether they may, whether the change is theirs, and only then what they want.</summary>
internal sealed class ApiRoutes(PeopleDesk people, TokenService tokens, AuditClient audit, RateLimits limits,
    Idempotency idempotency, ConnectionGuard connections, SettingsDesk settings)
{
    public const string Base = "/api/v1";
    public const string SessionCookie = "holdfast-session";
    public const string CsrfHeader = "Holdfast-Csrf";
    private const string Bearer = "Bearer ";

    // Nobody has more to say before it is known who they are than a name and two passwords.
    private const int LongestOfNobody = 16 << 10;

    /// <summary>Maps the operations.</summary>
    public void Map(IEndpointRouteBuilder app, IEnumerable<Operation> operations)
    {
        foreach (var operation in operations)
        {
            app.MapMethods(Base + operation.Path, [operation.Method], http => HandleAsync(http, operation));
            if (operation.Contract.RestAlias is { } alias)
                app.MapMethods(Base + alias, [operation.Method], http => HandleAsync(http, operation));
        }

        app.Map(Base + "/{**rest}", http => NodeApi.ProblemAsync(http, new HoldfastException(ErrorKind.NotFound, "request.unknown", $"Unknown API route: {http.Request.Method} {http.Request.Path}.", "See /openapi/v1.json.")));
    }

    /// <summary>Maps an operation that is not below <see cref="Base"/>, guarded like all.</summary>
    public void MapOutside(IEndpointRouteBuilder app, Operation operation) => app.MapMethods(operation.Path, [operation.Method], http => HandleAsync(http, operation));

    /// <summary>Whether whoever asks speaks TLS with the door: a cookie that must not travel in the clear would be lost on <c>holdfast dev</c>'s plain address.</summary>
    public static bool IsSecure(HttpContext http) => http.Request.Headers[ManagementRole.SchemeHeader] == "https";

    /// <summary>Gives a browser its session. Each sign-in has a new secret: one that was planted before is worth nothing after.</summary>
    public static void SetSessionCookie(HttpContext http, string secret, DateTimeOffset expires) =>
        http.Response.Cookies.Append(SessionCookie, secret, new CookieOptions { HttpOnly = true, Secure = IsSecure(http), SameSite = SameSiteMode.Strict, Path = "/", Expires = expires });

    private async Task HandleAsync(HttpContext http, Operation operation)
    {
        Person? person = null;
        try
        {
            TrustedProxies.Apply(http.Request.Headers, settings.Current.TrustedProxies);
            person = await FindAsync(http) ?? new Person("", AccessLevel.None, AddressOf(http));
            limits.Require(person, operation);
            if (person.Level == AccessLevel.None) NodeApi.AllowBody(http, LongestOfNobody);
            // Above all the sign-in, which has no session yet: another site could sign somebody in as who they are not.
            if (operation.Changes && http.Request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site")
                throw new HoldfastException(ErrorKind.Forbidden, "session.csrf", $"Cross-site request rejected: {operation.Method} {operation.Path}.", "Call the API with a token, from outside a browser.");
            ApiArea.Require(person.Name, person.Areas, operation.Areas);
            if (person.Level < operation.Level) throw person.Level == AccessLevel.None ? Unknown() : Forbidden(person, operation.Level);
            if (operation.Changes && person.Session is { } session && !IsSame(http.Request.Headers[CsrfHeader].ToString(), session.Csrf))
                throw new HoldfastException(ErrorKind.Forbidden, "session.csrf", $"The {CsrfHeader} header is missing or invalid.", "Set it to the csrf value returned by GET /api/v1/session.");
            await RequestFilter.ValidateAsync(http, operation);
            await (operation is { Changes: false, StreamAnswer: not null, Level: > AccessLevel.None }
                ? connections.HandleAsync(http, operation, person, () => FindAsync(http))
                : idempotency.HandleAsync(http, operation, person));
        }
        catch (BadHttpRequestException broken) when (!http.Response.HasStarted)
        {
            await NodeApi.ProblemAsync(http, NodeApi.Unreadable(broken));
        }
        catch (HoldfastException problem) when (!http.Response.HasStarted)
        {
            if (person is not null && IsAudited(problem, operation, http.Request))
            {
                var who = person.Level == AccessLevel.None ? "an unknown client" : person.Name;
                await audit.RecordRefusalAsync(
                    new(who, person.Address, $"{operation.Method} {http.Request.Path}"), problem);
            }

            if (problem.Code == "session.missing") http.Response.Headers.WWWAuthenticate = "Bearer";
            await NodeApi.ProblemAsync(http, problem);
            if (problem.Code == RateLimits.Code) http.Response.Headers.RetryAfter = "1";
        }
    }

    // A browser whose session has expired is no refused request.
    private static bool IsAudited(HoldfastException refusal, Operation operation, HttpRequest request) =>
        refusal.Kind == ErrorKind.Forbidden
        || (refusal.Kind == ErrorKind.Conflict && operation is { Changes: true, Level: > AccessLevel.Viewer })
        || (refusal.Code == "session.missing" && request.Headers.Authorization.Count > 0);

    /// <summary>Who asks: what a node's gate proved, a token, or a session.</summary>
    private async Task<Person?> FindAsync(HttpContext http)
    {
        var address = AddressOf(http);
        if (http.Request.Headers[CallerText.Header] is [{ } proven]) return CallerText.Parse(proven) is var (level, from, name) ? new Person(name, level, from) : null;
        if (http.Request.Headers.Authorization.ToString() is var header
            && header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase))
            return await tokens.FindAsync(header[Bearer.Length..].Trim(), address, CancellationToken.None);
        return http.Request.Cookies[SessionCookie] is { Length: > 0 } secret ? people.FindSession(secret, address) : null;
    }

    private static string AddressOf(HttpContext http) => http.Request.Headers[ManagementRole.AddressHeader] is [{ Length: > 0 } address] ? address : "unknown";

    private static bool IsSame(string given, string wanted) => CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given), Encoding.UTF8.GetBytes(wanted));

    private static HoldfastException Unknown() => new(ErrorKind.Unauthenticated, "session.missing", "You are not signed in, or the session or token is no longer valid.", "Sign in, or send a token: Authorization: Bearer TOKEN.");

    private static HoldfastException Forbidden(Person person, AccessLevel needed) =>
        new(ErrorKind.Forbidden, "access.denied", $"This request requires {needed.ToString().ToLowerInvariant()} access, but {person.Name} has {person.Level.ToString().ToLowerInvariant()} access.", "An administrator can change access levels under Users and API tokens.");
}
