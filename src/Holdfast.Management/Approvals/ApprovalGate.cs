using Holdfast.Cluster;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Users;
using Holdfast.Hosting;
using Holdfast.Management.Api;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Approvals;

/// <summary>Stands before what destroys something: where it needs a second person it is kept, not carried out, and answered with 202.</summary>
internal sealed class ApprovalGate(ApprovalDesk desk, RequestJudge judge, Func<SecondPersonSettings> settings)
{
    /// <summary>Why somebody asks, escaped as in a URL.</summary>
    public const string ReasonHeader = "Holdfast-Reason";

    private const int LongestReason = 400;

    /// <summary>The operation with its guard, if it needs one.</summary>
    public Operation Guard(Operation operation) => operation.Acts.Count > 0 ? operation with { Handle = (http, by) => PassAsync(http, by, operation) } : operation;

    private async Task PassAsync(HttpContext http, Person by, Operation operation)
    {
        var now = settings();
        if (IsExempt(by) || !operation.Acts.Any(act => act.NeedsApproval(now)))
        {
            await operation.Handle(http, by);
            return;
        }

        var request = await AskedRequest.ReadAsync(http, operation.Path);
        var impact = await judge.JudgeAsync(request, operation.Contract, by, http.RequestAborted);
        impact.RequireLevel(by.Name, by.Level);
        if (impact.FindApproval(now) is not { } needed)
        {
            await operation.Handle(http, by);
            return;
        }

        var approval = await desk.AskAsync(needed, SecretText.Mask(impact.What), request, by, ReasonOf(http), TimeSpan.FromHours(now.ExpiresHours), http.RequestAborted);
        http.Response.StatusCode = StatusCodes.Status202Accepted;
        await NodeApi.AnswerAsync(http, RestJson.Default.ApprovalAsked, () => Task.FromResult(new ApprovalAsked("Not executed yet: the request needs approval by a second administrator.", ApprovalOperations.InfoOf(approval, by, approval.At))));
    }

    // The service runs as the agent's account: root, except under 'holdfast dev'.
    public static bool IsExempt(Person by) =>
        by.IsOnNode && TokenCreators.HasFullAccess(by.Name);

    private static string? ReasonOf(HttpContext http)
    {
        var reason = Uri.UnescapeDataString(http.Request.Headers[ReasonHeader].ToString()).Trim();
        return reason.Length <= LongestReason ? (reason.Length == 0 ? null : reason)
            : throw new HoldfastException(ErrorKind.Invalid, "request.invalid", $"{ReasonHeader}: has {reason.Length} characters; the limit is {LongestReason}.", "Nothing was changed.");
    }
}
