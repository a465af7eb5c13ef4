using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.ReplicatedDisks;
using Holdfast.Hosting;

namespace Holdfast.Agent.ReplicatedDisks;

/// <summary>Both ends of the requests between nodes about their copies.</summary>
internal sealed class ReplicaNodes(LocalReplicas local, PeerClient? peers) : IReplicaNodes
{
    private const string Root = "v1/peer/disks";

    private Operation<ReplicaSurvey> Survey =>
        new("survey", () => ReplicaJson.Default.ReplicaSurvey, (order, stop) => Setup(order).SurveyAsync(order, stop));

    private Operation<bool> Zero =>
        new(
            "zero",
            () => ReplicaJson.Default.Boolean,
            (order, stop) => Setup(order).TryZeroAsync(order, stop),
            IsLong: true
        );

    private Operation<bool> Initialize =>
        new(
            "initialize",
            () => ReplicaJson.Default.Boolean,
            async (order, stop) =>
            {
                await Setup(order).InitializeAsync(order, stop);
                return true;
            },
            IsLong: true
        );

    private Operation<long> Grow =>
        new(
            "grow",
            () => ReplicaJson.Default.Int64,
            async (order, stop) =>
            {
                await Setup(order).GrowAsync(order.Disk.Name, stop);
                return local.At(order.Disk.Port).Device.Bytes;
            },
            IsLong: true
        );

    private Operation<DiskActivity> Activity =>
        new(
            "activity",
            () => ReplicaJson.Default.DiskActivity,
            (order, _) =>
            {
                var device = local.At(order.Disk.Port).Device;
                var drbd = device.Read() ?? throw DrbdModule.Failure($"{device.DevicePath} is not configured.");
                return Task.FromResult(
                    new DiskActivity(
                        drbd.IsPrimary,
                        drbd.Link,
                        drbd.Disk,
                        drbd.IsSuspended,
                        device.Bytes,
                        drbd.OutOfSyncBytes,
                        drbd.Percent
                    )
                );
            }
        );

    public void MapEndpoints(NodeRoutes routes)
    {
        Map(Survey);
        Map(Zero);
        Map(Initialize);
        Map(Grow);
        Map(Activity);

        void Map<T>(Operation<T> operation) =>
            routes.MapPeer($"POST /{Root}/{operation.Name}", operation.Answer, async http =>
                await operation.Run(
                    await NodeApi.BodyAsync(http, ReplicaJson.Default.ReplicaOrder),
                    http.RequestAborted
                )
            );
    }

    public Task<ReplicaSurvey> SurveyAsync(NodeName node, ReplicaOrder order, CancellationToken cancellationToken) =>
        CallAsync(node, Survey, order, cancellationToken);

    public Task<bool> TryZeroAsync(NodeName node, ReplicaOrder order, CancellationToken cancellationToken) =>
        CallAsync(node, Zero, order, cancellationToken);

    public Task InitializeAsync(NodeName node, ReplicaOrder order, CancellationToken cancellationToken) =>
        CallAsync(node, Initialize, order, cancellationToken);

    public Task<long> GrowAsync(NodeName node, DiskRecord disk, CancellationToken cancellationToken) =>
        CallAsync(node, Grow, new(disk), cancellationToken);

    public async Task<DiskActivity?> FindActivityAsync(
        NodeName node,
        DiskRecord disk,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return local.Services.Store.View.IsThere(node)
                ? await CallAsync(node, Activity, new(disk), cancellationToken)
                : null;
        }
        catch (HoldfastException)
        {
            return null;
        }
    }

    private ReplicaSetup Setup(ReplicaOrder order) => new(local.Services, local.At(order.Disk.Port));

    private async Task<T> CallAsync<T>(
        NodeName node,
        Operation<T> operation,
        ReplicaOrder order,
        CancellationToken stop
    )
    {
        try
        {
            if (node == local.Services.Node)
                return await operation.Run(order, stop);
            var (record, path) = (local.Services.Store.View.Nodes[node].Value, $"{Root}/{operation.Name}");
            var answer = operation.IsLong
                ? await peers!.PostWithoutLimitAsync(record, path, order, ReplicaJson.Default.ReplicaOrder, stop)
                : await peers!.PostForBytesAsync(record, path, order, ReplicaJson.Default.ReplicaOrder, stop);
            return JsonSerializer.Deserialize(answer, operation.Answer())!;
        }
        catch (HoldfastException error)
        {
            throw new HoldfastException(error.Kind, error.Code, $"Node {node}: {error.Message}", error.Hint, error);
        }
    }

    /// <param name="IsLong">Whether its duration grows with the size of the disk.</param>
    private sealed record Operation<T>(
        string Name,
        Func<JsonTypeInfo<T>> Answer,
        Func<ReplicaOrder, CancellationToken, Task<T>> Run,
        bool IsLong = false
    );
}
