using System.Security.Cryptography;
using System.Text;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Holdfast.Management.Api;

/// <summary>Guards WebSockets and streams, which give lasting access although they are GET requests.</summary>
internal sealed class ConnectionGuard(TimeProvider time)
{
    /// <summary>A page cannot set headers on a WebSocket, so it offers its CSRF token as a subprotocol.</summary>
    public const string CsrfPrefix = "csrf.";

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    /// <param name="authenticate">Finds the caller again. The connection ends when the caller has lost the access.</param>
    public async Task HandleAsync(
        HttpContext http,
        Operation operation,
        Person person,
        Func<Task<Person?>> authenticate
    )
    {
        if (operation.Contract.IsWebSocket && person.Session is { } session && !Offers(http, CsrfPrefix + session.Csrf))
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "session.csrf",
                "The WebSocket's CSRF token is missing or invalid.",
                $"Offer the subprotocol {CsrfPrefix}VALUE, with the csrf value returned by GET /api/v1/session."
            );

        var handling = operation.Handle(http, person);
        while (await Task.WhenAny(handling, Task.Delay(CheckInterval, time, CancellationToken.None)) != handling)
        {
            if (!await HasAccessAsync())
                http.Abort();
        }

        await handling;

        async Task<bool> HasAccessAsync()
        {
            try
            {
                return (await authenticate())?.Level >= operation.Level;
            }
            catch (HoldfastException)
            {
                return false;
            }
        }
    }

    private static bool Offers(HttpContext http, string protocol) =>
        http
            .Request.Headers.GetCommaSeparatedValues(HeaderNames.SecWebSocketProtocol)
            .Any(offered =>
                CryptographicOperations.FixedTimeEquals(
                    Encoding.UTF8.GetBytes(offered),
                    Encoding.UTF8.GetBytes(protocol)
                )
            );
}
