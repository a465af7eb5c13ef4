using System.Collections.Immutable;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Declarations;

/// <summary>
/// Finds syncs that copy files back to where they came from. A one-way sync in such a cycle overwrites an edit with the
/// version that is still on its way. Pure.
/// </summary>
internal sealed class SyncCycles
{
    // A cycle that nests a folder in itself yields new paths for ever. Short routes are followed first.
    private const int MaxRoutes = 5000;

    private readonly ILookup<(NodeName?, RoleName?), SyncFlow> _bySource;
    private readonly int _maxHops;

    public SyncCycles(IEnumerable<RoleSpec> roles)
    {
        var flows = roles.SelectMany(SyncFlow.Of).ToList();
        _bySource = flows.ToLookup(flow => (flow.From.Node, flow.From.Role));
        _maxHops = flows.Exists(flow => flow.IsOneWay) ? 2 * flows.DistinctBy(flow => flow.Sync).Count() : 0;
    }

    public static string Describe(IReadOnlyList<SyncFlow> cycle) =>
        $"These syncs form a cycle, in which they undo edits: {string.Join("; ", cycle)}. "
        + "Delete one of them with 'holdfast sync delete', exclude the nested directory, "
        + "or use a single sync with rule: multi-way.";

    /// <summary>Returns a shortest cycle through one of a sync's flows; null if there is none.</summary>
    public IReadOnlyList<SyncFlow>? Find(RoleSpec sync) =>
        SyncFlow.Of(sync).Select(Find).FirstOrDefault(cycle => cycle is not null);

    /// <summary>Returns a shortest cycle that begins with a flow and has a one-way sync, or null.</summary>
    public IReadOnlyList<SyncFlow>? Find(SyncFlow start)
    {
        HashSet<(string Origin, Hop Last, bool IsOneWay)> seen = [];
        Queue<ImmutableArray<Hop>> routes = [];
        routes.Enqueue([new(start, "")]);
        while (seen.Count < MaxRoutes && routes.TryDequeue(out var route) && route.Length <= _maxHops)
        {
            foreach (var longer in Extend(route))
            {
                var (origin, last) = (longer[0].Directory, longer[^1]);
                var isOneWay = longer.Any(hop => hop.Flow.IsOneWay);
                if (isOneWay && last.Flow == start && RoleDisks.Overlap(origin, last.Directory))
                    return [.. route.Select(hop => hop.Flow)];
                if (seen.Add((origin, last, isOneWay)))
                    routes.Enqueue(longer);
            }
        }

        return null;
    }

    /// <summary>Follows the files of a route into each other sync that reads some of them.</summary>
    private IEnumerable<ImmutableArray<Hop>> Extend(ImmutableArray<Hop> route)
    {
        var (last, directory) = route[^1];
        var written = last.To.Path + directory;
        foreach (var next in _bySource[(last.To.Node, last.To.Role)])
        {
            var read = next.From.Path;
            if (next.Sync == last.Sync || !RoleDisks.Overlap(written, read))
                continue;

            // A sync that reads only a subdirectory narrows the whole route to that.
            var (part, within) =
                read.Length > written.Length ? (read[written.Length..], "") : ("", written[read.Length..]);
            ImmutableArray<Hop> longer =
            [
                .. route.Select(hop => hop with { Directory = hop.Directory + part }),
                new(next, within),
            ];
            if (!longer.Any(hop => hop.Flow.Excludes(hop.Directory)))
                yield return longer;
        }
    }

    /// <param name="Directory">The part of the flow's source that the route carries, as a suffix of its path.</param>
    private readonly record struct Hop(SyncFlow Flow, string Directory);
}
