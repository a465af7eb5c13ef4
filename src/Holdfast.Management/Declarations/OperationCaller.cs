using System.Text.Json;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Api;
using Holdfast.Management.Approvals;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Declarations;

/// <summary>
/// Calls the service's own operations as the sender of a request, with their validation and approvals.
/// </summary>
internal sealed class OperationCaller(IReadOnlyList<Operation> operations, HttpContext outer, Person by)
{
    private const string WaitingCode = "approval.waiting";

    /// <summary>Gets the calls that were not executed, because they need a second administrator.</summary>
    public List<ApprovalInfo> Waiting { get; } = [];

    public static bool IsWaiting(HoldfastException error) => error.Code == WaitingCode;

    public Task<T> CallAsync<T>(Contract<T> call) => SendAsync<T>(call, call.ToRequest());

    /// <exception cref="HoldfastException">The operation's error, or <c>approval.waiting</c>.</exception>
    public Task<T> CallAsync<TBody, T>(Contract<TBody, T> call, TBody body) => SendAsync<T>(call, call.ToRequest(body));

    private async Task<T> SendAsync<T>(Contract call, HttpRequestMessage message)
    {
        using var request = message;
        using var answer = new MemoryStream();
        var operation = operations.First(one => one.Method == call.Method && one.Path == call.RestPath);
        ApiArea.Require(by.Name, by.Areas, operation.Areas);
        new Contracts.Effects.Impact(call.Effects, call.Summary.TrimEnd('.')).RequireLevel(by.Name, by.Level);

        var http = await CreateContextAsync(call, request);
        http.Response.Body = answer;
        await RequestFilter.ValidateAsync(http, operation);
        await operation.Handle(http, by);
        answer.Position = 0;
        if (http.Response.StatusCode == StatusCodes.Status202Accepted)
        {
            var asked = JsonSerializer.Deserialize(answer, RestJson.Default.ApprovalAsked)!;
            Waiting.Add(asked.Approval);
            throw new HoldfastException(ErrorKind.Conflict, WaitingCode, asked.Message);
        }

        return http.Response.StatusCode < StatusCodes.Status300MultipleChoices
            ? JsonSerializer.Deserialize(answer, ContractJson.Of<T>())!
            : throw ApiProblems.ToException(JsonSerializer.Deserialize(answer, ApiJson.Default.ApiProblem)!);
    }

    private async Task<HttpContext> CreateContextAsync(Contract call, HttpRequestMessage request)
    {
        var http = new DefaultHttpContext { RequestAborted = outer.RequestAborted };
        var path = call.Target.Split('?')[0];
        http.Request.Method = call.Method;
        http.Request.Path = PathString.FromUriComponent(ApiRoutes.Base + path);
        http.Request.QueryString = new(call.Target[path.Length..]);
        http.Request.Headers[ApprovalGate.ReasonHeader] = outer.Request.Headers[ApprovalGate.ReasonHeader];
        foreach (var (template, value) in call.Path.Split('/').Zip(path.Split('/')))
        {
            if (template is ['{', .. var parameter, '}'])
                http.Request.RouteValues[parameter] = Uri.UnescapeDataString(value);
        }

        var body = request.Content is { } content ? await content.ReadAsByteArrayAsync(outer.RequestAborted) : [];
        http.Request.Body = new MemoryStream(body, writable: false);
        http.Request.ContentLength = body.Length;
        http.Request.ContentType = request.Content?.Headers.ContentType?.ToString();
        return http;
    }
}
