using Holdfast.Agent.Access;
using Holdfast.Agent.Events;
using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Status;

/// <summary>Reads the journals. A node's own journal stays readable whatever is wrong with the node.</summary>
internal sealed class EventQueries(EventJournal journal, PeerClient? peers)
{
    private const int MostEvents = 2000;
    private static readonly TimeSpan PeerLimit = TimeSpan.FromSeconds(10);

    /// <summary>Maps what also works on a machine that belongs to no cluster.</summary>
    public void MapEvents(NodeRoutes routes) => routes.Always.MapRaw(EventApi.List, ListAsync);

    public void MapJournals(NodeRoutes routes, NodeName self, ClusterOperations operations)
    {
        routes.Map(EventApi.ReadJournal, async http =>
        {
            var page =
                http.Query("node") is { } name && new NodeName(name) is var node && node != self
                    ? await ReadRemoteAsync(http, operations.FindNode(node).Value)
                    : await ReadAsync(http, Waits(http, "wait"));
            return page with { Entries = [.. page.Entries.Select(item => Redact(http, item))] };
        });

        // Not "wait": an older agent forwards that unread, and would take the waiting node for unreachable.
        routes.Always.MapPeer(
            "GET /v1/peer/journal",
            () => ApiJson.Default.JournalPage,
            http => ReadAsync(http, Waits(http, "hold"))
        );
        routes.Always.MapPeer(
            "GET /v1/peer/events",
            () => ApiJson.Default.IReadOnlyListClusterEvent,
            http => Task.FromResult(journal.Last(http.Limit(100, MostEvents)))
        );
    }

    /// <summary>A boot screenshot shows the data of a snapshot, so it needs admin access like a live screen.</summary>
    internal static ClusterEvent Redact(HttpContext http, ClusterEvent item) =>
        item.Data?.Run is { Screenshot: not null } run && http.Features.Get<Caller>()?.Level != AccessLevel.Admin
            ? item with
            {
                Data = item.Data with { Run = run with { Screenshot = null } },
            }
            : item;

    private Task ListAsync(HttpContext http)
    {
        var (role, node) = ((string?)http.Request.Query["role"], NodeName.Normalize(http.Request.Query["node"]));
        if (Booleans.Parse(http.Query("follow")) is true)
            return StreamAsync(
                http,
                ApiJson.Default.ClusterEvent,
                journal.FollowAsync(http.RequestAborted).Where(Matches).Select(item => Redact(http, item))
            );

        return AnswerAsync(http, ApiJson.Default.IReadOnlyListClusterEvent, async () =>
        {
            // The matching events may be older than the last events of everything else.
            var limit = http.Limit(100, MostEvents);
            var read = role is null && node is null ? limit : MostEvents;
            var others = peers is null ? [] : await peers.EventsAsync(read, http.RequestAborted);
            var events = journal.Last(read).Concat(others).Where(Matches).OrderBy(item => item.At).TakeLast(limit);
            return [.. events.Select(item => Redact(http, item))];
        });

        bool Matches(ClusterEvent item) =>
            (role is null || item.Role == role || item.Role?.StartsWith($"{role}@", StringComparison.Ordinal) == true)
            && (node is null || item.Node == node);
    }

    private static bool Waits(HttpContext http, string parameter) => Booleans.Parse(http.Query(parameter)) is true;

    private async Task<JournalPage> ReadAsync(HttpContext http, bool waits)
    {
        var text = http.Query("after");
        var after = JournalPosition.TryParse(text);
        if (after is null && text is not null)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                $"after: '{text}' is not a journal position (ID.NUMBER).",
                "Omit it to read from the beginning."
            );
        if (waits && after is not null)
            await journal.WaitAsync(after, EventApi.LongestWait, http.RequestAborted);
        return await journal.ReadAsync(after, http.Limit(500, 1000), http.RequestAborted);
    }

    private async Task<JournalPage> ReadRemoteAsync(HttpContext http, NodeRecord node) =>
        peers is not null
        && await peers.TryAskAsync(
            node,
            $"v1/peer/journal{http.Request.QueryString}{(Waits(http, "wait") ? "&hold=true" : "")}",
            ApiJson.Default.JournalPage,
            Waits(http, "wait") ? PeerLimit + EventApi.LongestWait : PeerLimit,
            http.RequestAborted
        )
            is { } page
            ? page
            : throw new HoldfastException(
                ErrorKind.Unavailable,
                "node.unreachable",
                $"Node {node.Name} is not responding.",
                "Its events remain in its journal and can be read when it returns."
            );
}
