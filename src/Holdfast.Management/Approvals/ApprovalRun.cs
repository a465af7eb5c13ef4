using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Http;
using Holdfast.Management.Api;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Approvals;

/// <summary>Carries an approved request out, as it was sent, for whoever asked.</summary>
/// <param name="operations">The operations themselves, without what guards them.</param>
/// <param name="look">How what a request is about is now.</param>
/// <param name="levelOf">The access that a local or SSO user has now.</param>
internal sealed class ApprovalRun(Func<IEnumerable<Operation>> operations, Func<AskedRequest, CancellationToken, Task<string?>> look, Func<string, AccessLevel> levelOf)
{
    /// <summary>Carries it out, if it still is what was asked, by whom may still ask, for what is as it was then.</summary>
    /// <returns>The status that it was answered with, and what came of it.</returns>
    public async Task<(int Status, string Outcome)> CarryOutAsync(Approval approval, CancellationToken cancellationToken)
    {
        try
        {
            var (request, operation) = (approval.Request, operations().FirstOrDefault(known => approval.Request.Is(known.Contract)));
            if (operation is null) throw Changed("This version no longer supports the request.");
            if (request.Digest() != approval.Digest) throw Changed("The stored request does not match its digest.");
            if (!MayStill(approval, operation.Level)) throw new HoldfastException(ErrorKind.Forbidden, "approval.asker-gone", $"The requester, {approval.AskedBy}, no longer has the required access.", "A user with the required access must submit it again.");
            // A released version stored no stamp for some requests that have one now.
            if (await look(request, cancellationToken) != approval.Stamp && approval.Stamp is not null) throw Changed("The target has changed since the request was submitted.");
            return await HandleAsync(request, operation, new Person($"{approval.AskedBy}, approved by {approval.DecidedBy}", approval.Level, approval.Address, Behind: approval.Principal));
        }
        catch (HoldfastException problem)
        {
            return (ApiProblems.StatusOf(problem.Kind), problem.Message);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            return (StatusCodes.Status503ServiceUnavailable, $"The outcome is unknown: {exception.Message}");
        }
    }

    // Whom a node's socket or certificate proved cannot be asked again; what they were then counts.
    private bool MayStill(Approval approval, AccessLevel needed) =>
        approval.Level >= needed && (approval.Principal.Contains(' ', StringComparison.Ordinal) || levelOf(approval.Principal) >= needed);

    private static async Task<(int Status, string Outcome)> HandleAsync(AskedRequest request, Operation operation, Person by)
    {
        using var answer = new MemoryStream();
        var http = new DefaultHttpContext();
        (http.Request.Method, http.Request.Path, http.Request.QueryString) = (request.Method, request.Path, new QueryString(request.Query));
        (http.Request.Body, http.Request.ContentLength, http.Request.ContentType) = (new MemoryStream(request.Body, writable: false), request.Body.Length, request.MediaType);
        foreach (var (name, value) in request.Names) http.Request.RouteValues[name] = value;
        http.Response.Body = answer;
        await operation.Handle(http, by);
        return (http.Response.StatusCode, SentenceOf(answer.ToArray()));
    }

    // What was done, or what was wrong, in the words of whoever answered.
    private static string SentenceOf(byte[] answer)
    {
        try
        {
            var said = JsonElement.Parse(answer);
            foreach (var name in (string[])["message", "detail", "reason"])
            {
                if (said.ValueKind == JsonValueKind.Object && said.TryGetProperty(name, out var text) && text.ValueKind == JsonValueKind.String) return text.GetString()!;
            }
        }
        catch (JsonException)
        {
        }

        return "The request was processed.";
    }

    private static HoldfastException Changed(string why) => new(ErrorKind.Conflict, "approval.changed", why, "Nothing was changed. Submit the request again.");
}
