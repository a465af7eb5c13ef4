namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>Freezes and thaws a guest's file systems through its qemu-guest-agent, whose replies are not trusted.</summary>
internal sealed class GuestAgentClient(GuestFiles files, TimeProvider time)
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ThawLimit = TimeSpan.FromSeconds(10);

    // The Windows guest agent gives VSS 60 s, and freezes the guest even if nobody waits for that any more.
    private static readonly TimeSpan FreezeLimit = TimeSpan.FromSeconds(70);

    /// <summary>Gets whether a freeze may be occupying the guest agent, which then answers nothing else.</summary>
    public bool IsFreezing =>
        new FileInfo(files.FrozenMarker) is { Exists: true } marker
        && (time.GetUtcNow() - marker.LastWriteTimeUtc).Duration() < FreezeLimit + ThawLimit;

    /// <summary>Runs an action while the guest is frozen, or else without a freeze.</summary>
    /// <returns>Why the guest was not frozen throughout; null if it was.</returns>
    public async Task<string?> WhileFrozenAsync(Func<Task> action, CancellationToken cancellationToken)
    {
        string? problem;
        long? thawed = null;
        try
        {
            problem = await FreezeAsync(cancellationToken);
            await action();
        }
        finally
        {
            if (File.Exists(files.FrozenMarker))
                thawed = await ThawAsync();
        }

        return problem ?? (thawed > 0 ? null : "the guest agent did not confirm that the freeze had lasted");
    }

    /// <summary>Returns how many file systems were thawed. The marker stays unless the guest agent answers.</summary>
    public async Task<long?> ThawAsync()
    {
        using var limit = new CancellationTokenSource(ThawLimit, time);
        try
        {
            // The command is sent without waiting, so that an agent that is still freezing finds it next.
            using var channel = await ConnectAsync(limit.Token);
            var id = await channel.SendSyncAsync(limit.Token);
            await channel.SendAsync("guest-fsfreeze-thaw", limit.Token);
            await channel.ReadSyncAsync(id, limit.Token);
            var thawed = await channel.ReadNumberAsync(limit.Token);
            File.Delete(files.FrozenMarker);
            return thawed;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task<string?> FreezeAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(AnswerLimit, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            // A freeze is sent only to an agent that answers. Otherwise it would run whenever that agent starts.
            using var channel = await ConnectAsync(limit.Token);
            await channel.SyncAsync(limit.Token);
            timeout.CancelAfter(FreezeLimit);
            await File.WriteAllBytesAsync(files.FrozenMarker, [], limit.Token);
            await channel.SendAsync("guest-fsfreeze-freeze", limit.Token);
            return await channel.ReadNumberAsync(limit.Token) > 0 ? null : "the guest agent froze no file system";
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return "the guest agent did not answer";
        }
    }

    private Task<GuestAgentChannel> ConnectAsync(CancellationToken token) =>
        GuestAgentChannel.ConnectAsync(files.GuestAgent, token);
}
