using System.Text;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Doctor;

/// <summary>Whether every record of the store is one: what somebody wrote there by hand may not be, and what depends on it is left as it is.</summary>
internal sealed class RecordsCheck : ICheck
{
    private const string Name = "store";

    /// <summary>Epochs only have to grow. By how much is of no matter, and some may have passed that nobody tells of any more.</summary>
    private const long EpochsAhead = 1000;

    /// <inheritdoc/>
    public Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<Finding>>(context.Node.Feed.Current is { View: var view } ? [.. view.Unreadable.Values.Select(record => context.Problem(Name, Describe(record), WhatToDo(view, record)))] : []);

    /// <summary>What is wrong, and what is left alone for it.</summary>
    public static string Describe(UnreadableRecord record) => $"The record {record.Key} in the store {(record.Revision == 0 ? "is missing" : "cannot be read")}: {record.Problem.TrimEnd('.')}. " + record switch
    {
        { Role: { } role } => $"Role {role} will not be started, stopped or moved.",
        { Node: { } node } => $"Node {node} keeps its roles and accepts no new ones.",
        { IsSettings: true } => "The last known settings remain in effect until they are next changed.",
        _ => "Nothing else is affected.",
    };

    internal static string WhatToDo(ClusterView view, UnreadableRecord record) =>
        record.Role is { } role && record.Key == RegistryKeys.Placement(role)
            ? $"Make sure that {role} is offline on every node (if it is running, use 'holdfast node drain', then 'systemctl stop holdfast' on that node). Then write this value to the key with etcdctl put or psql: {Encoding.UTF8.GetString(RegistryJson.Encode(Anew(view, role), RegistryJson.Default.Placement).Span)}"
            : $"{(RestorePlan.Covers(record.Key) ? "Restore the latest configuration backup with 'holdfast cluster restore', or write" : "Write")} the original value with etcdctl put or psql. If the record is not needed, delete it.";

    private static Placement Anew(ClusterView view, RoleName role)
    {
        var placed = view.Placements.TryGetValue(role, out var placement) ? placement.Value.Epoch : default;
        var told = view.Statuses.TryGetValue(role, out var status) ? status.Value.Epoch : default;
        var last = placed > told ? placed : told;
        return Placement.Unplaced(role) with { Epoch = new(Math.Max(last.Generation, view.Settings?.Generation ?? 1), last.Number + EpochsAhead) };
    }
}
