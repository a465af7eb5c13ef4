using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>A replicated disk that a rebuild creates, with the settings of the lost one.</summary>
internal sealed record NewDisk(DiskCreateRequest Request, TimeSpan? VerifyEvery, long? ResyncRate)
{
    public ScenarioStep StepIn(string clusterId) =>
        new(
            $"disk:{Request.Name}",
            $"Create replicated disk {Request.Name} on "
                + string.Join(" and ", Request.Copies.Select(copy => $"{copy.Node}:{copy.Device}")),
            async (context, stop) => await CreateAsync(await context.ConnectAsync(clusterId, stop), stop)
        );

    /// <summary>Idempotent.</summary>
    public async Task CreateAsync(IClusterClient cluster, CancellationToken stop)
    {
        var name = Request.Name;
        if ((await cluster.CallAsync(DiskApi.List, stop)).Disks.FirstOrDefault(one => one.Name == name) is { } found)
            RequirePlanned(found);
        else
            await cluster.CallAsync(DiskApi.Create, Request, stop);

        var every = VerifyEvery is { } interval ? $"{(long)interval.TotalSeconds}s" : "never";
        await cluster.CallAsync(DiskApi.Schedule.At(name), new(every), stop);
        if (ResyncRate is { } rate)
            await cluster.CallAsync(DiskApi.SetRate.At(name), new($"{rate >> 10}KiB"), stop);
    }

    // The write-back erases the disk without asking, because the plan found these devices blank.
    private void RequirePlanned(ReplicatedDisk disk)
    {
        if (
            !Request.Copies.All(planned =>
                disk.Copies.Any(one => (one.Node, one.Device) == (planned.Node, planned.Device))
            )
        )
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.target-refused",
                $"Replicated disk {disk.Name} was created on other devices after the plan was made.",
                "Run 'holdfast recover cancel', and plan the rebuild again."
            );
    }
}
