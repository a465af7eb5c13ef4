using System.Text;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Approvals;
using Holdfast.Management.People;
using static Holdfast.Management.Api.Answering;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>What waits for a second person.</summary>
internal sealed class ApprovalOperations(ApprovalDesk desk, Func<SecondPersonSettings> settings, TimeProvider time)
{
    private const int LongestShown = 32 << 10;

    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        Get("/acts", AccessLevel.Viewer, "Lists the actions that can require approval by a second administrator.", RestJson.Default.IReadOnlyListActInfo, (_, _) => Task.FromResult<IReadOnlyList<ActInfo>>(
            [.. DestructiveActs.All.Select(act => new ActInfo(act.Name, act.Sentence, ApprovalGate.Needs(settings(), act), act.GuardsItself))])),
        Get("/approvals", AccessLevel.Viewer, "Lists approval requests, newest first.", RestJson.Default.IReadOnlyListApprovalInfo, (http, by) => Task.FromResult<IReadOnlyList<ApprovalInfo>>(
            [.. desk.All.Select(approval => Info(approval, by)).Where(approval => Text(http, "state") is not { } state || approval.State.ToString().Equals(state, StringComparison.OrdinalIgnoreCase))]))
            with { Query = new Dictionary<string, string> { ["state"] = "waiting, running, done, failed, unknown, refused or expired." } },
        Get("/approvals/{id}", AccessLevel.Admin, "Returns an approval request with its request body.", RestJson.Default.ApprovalDetail, (http, by) =>
        {
            var approval = desk.Require(NodeApi.Part(http, "id"));
            var body = approval.Request.Body;
            return Task.FromResult(new ApprovalDetail(Info(approval, by), body.Length is > 0 and <= LongestShown ? Encoding.UTF8.GetString(body) : null, body.Length));
        }),
        Send("POST", "/approvals/{id}/approve", AccessLevel.Admin, "Approves a request and executes it immediately.", RestJson.Default.ApprovalAnswer, RestJson.Default.ApprovalDone, async (http, by, answer) =>
            Done(await desk.ApproveAsync(NodeApi.Part(http, "id"), by, answer.Digest, http.RequestAborted), by)),
        Send("POST", "/approvals/{id}/refuse", AccessLevel.Admin, "Rejects a request, or withdraws your own.", RestJson.Default.ApprovalRefusal, RestJson.Default.ApprovalDone, async (http, by, refusal) =>
            Done(await desk.RefuseAsync(NodeApi.Part(http, "id"), by, refusal.Reason, http.RequestAborted), by)),
    ];

    /// <summary>An approval as somebody is told of it.</summary>
    internal static ApprovalInfo InfoOf(Approval approval, Person by, DateTimeOffset now) => new(
        approval.Id, approval.Act, approval.What, approval.Request.Method, approval.Request.Path + approval.Request.Query, approval.Digest, approval.AskedBy, approval.At, approval.Expires, approval.Reason,
        approval.StateAt(now), approval.Principal == by.Principal, approval.DecidedBy, approval.DecidedAt, approval.Outcome);

    private ApprovalInfo Info(Approval approval, Person by) => InfoOf(approval, by, time.GetUtcNow());

    private ApprovalDone Done(Approval approval, Person by) => new(approval.Outcome ?? "The request is running.", Info(approval, by));
}
