using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Linux.Fuse;
using Holdfast.Volumes;
using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.SharedVolumes;

/// <summary>Mounts a shared volume on this node, and follows its attachment from node to node.</summary>
internal static class MountWorker
{
    public static async Task RunAsync(VolumeWorker worker, CancellationToken stop)
    {
        var connector = new ServerConnector(worker, await worker.WaitForConfigAsync(_ => true, stop));
        var client = await VolumeClient.MountAsync(
            worker.Directory,
            connector,
            new(worker.Files.Volume, worker.Log) { OwnerTimeout = connector.Config.OwnerTimeout, Time = worker.Time }
        );
        var reporter = new MountReporter(worker, client, connector);
        var isReady = false;
        try
        {
            await TaskRace.RunAsync([FollowServerAsync, ServeAsync, WatchSessionAsync, reporter.RunAsync], stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested) { }
        catch
        {
            // The leash removes the dead mount after the dependent roles have stopped.
            await client.AbandonAsync();
            throw;
        }

        await using var detaching = client;
        try
        {
            if (client.Status.State == VolumeClientState.Online)
                await client.UnmountAsync();
        }
        catch (FuseMountException error)
        {
            worker.Log($"{error.Message} Detaching it; open files get errors.");
        }

        async Task ServeAsync(CancellationToken cancellationToken)
        {
            await client.WaitUntilOnlineAsync(cancellationToken);
            worker.MarkReady(VolumeFiles.Mount);
            isReady = true;
            reporter.Wake();
            await client.Ended.WaitAsync(cancellationToken);
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "volume.unmounted",
                $"Another program unmounted {worker.Directory}."
            );
        }

        async Task WatchSessionAsync(CancellationToken cancellationToken) =>
            throw CutOff(await client.SessionLost.WaitAsync(cancellationToken));

        async Task FollowServerAsync(CancellationToken cancellationToken)
        {
            var detector = new CutOffDetector();
            await foreach (var config in worker.FollowConfigAsync(cancellationToken))
            {
                // A node that has lost power closes no connection.
                var hasMoved = config.Server?.Epoch != connector.Config.Server?.Epoch;
                (connector.Config, client.OwnerTimeout) = (config, config.OwnerTimeout);
                if (hasMoved)
                    client.Reconnect();
                reporter.Wake();
                var status = client.Status;
                var isServed = client.IsConnected && status.State != VolumeClientState.Unavailable;
                if (isReady && detector.IsCutOff(config, isServed))
                    throw CutOff(status.Reason);
            }
        }

        HoldfastException CutOff(string? reason) =>
            new(ErrorKind.Unavailable, "volume.cut-off", $"{worker.Directory} is cut off from its server: {reason}");
    }
}
