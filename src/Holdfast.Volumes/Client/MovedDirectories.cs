using System.ComponentModel;
using System.Text;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>Makes the kernel follow the directories that other nodes move.</summary>
/// <remarks>
/// The kernel has one entry for a directory, and resolves <c>..</c> from it. No notification moves that entry; only a
/// lookup of the new name does, and not one inside a rename. An unused entry is therefore dropped, and for any other
/// this process looks the new path up in its own mount.
/// </remarks>
internal sealed class MovedDirectories(FuseMount mount, CallQueue calls, NodeTable nodes, VolumeClientOptions options)
    : IDisposable
{
    private const int MaxAttempts = 3000;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(3);

    // These threads wait for directory locks, whose holders may need the threads of other notifications.
    private readonly WorkerPool _workers = new();
    private readonly FileTaskQueue _following = new();

    /// <summary>Starts to follow a directory, and returns when its recall may be answered.</summary>
    /// <param name="isRemovingName">
    /// Tells whether this node has a rename or deletion under way. It holds locks that following needs, and may itself
    /// wait for the mover. The recall is then answered early, and <see cref="WaitAsync"/> protects the directory.
    /// </param>
    public async Task FollowAsync(Recall recall, Func<bool> isRemovingName)
    {
        if (nodes.Find(recall.File) is not { } node)
            return;
        var following = _following.RunAsync(recall.File, () => MoveEntryAsync(recall));
        mount.Notifier.DropAttributes(node);
        for (var waited = TimeSpan.Zero; waited < WaitLimit; waited += RetryInterval)
        {
            await following
                .WaitAsync(RetryInterval, options.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (following.IsCompleted || isRemovingName())
                return;
        }
    }

    /// <summary>Delays a directory's attributes, which the kernel needs for <c>..</c>, until it has followed.</summary>
    /// <exception cref="FuseException">
    /// ESTALE. The caller may hold a lock that following needs. The kernel releases it, and repeats the call.
    /// </exception>
    public async ValueTask WaitAsync(FileId directory)
    {
        while (!await _following.WhenIdle(directory).CompletesWhileRunningAsync(WaitLimit, options.Time))
        {
            if (calls.State != VolumeClientState.Connecting)
                throw new FuseException(Errno.Stale);
        }
    }

    public void Dispose() => _workers.Dispose();

    private async Task MoveEntryAsync(Recall recall)
    {
        if (recall.Name is not [] && nodes.Find(recall.FormerParent) is { } parent)
            await _workers.RunAsync(() => mount.Notifier.DropName(parent, recall.Name));
        try
        {
            for (var attempt = 1; IsInKernel(recall.File) && !await TryLookUpAsync(recall.File); attempt++)
            {
                if (attempt == MaxAttempts)
                    throw new FuseException(Errno.Busy);
                await Task.Delay(RetryInterval, options.Time);
            }
        }
        catch (Exception error) when (error is FuseException or Win32Exception)
        {
            options.Log(
                $"Another node has moved the directory '{Encoding.UTF8.GetString(recall.Name)}', and its new path "
                    + $"cannot be looked up: {error.Message}. Programs in it see its former parent "
                    + "until that path is used."
            );
        }
    }

    private bool IsInKernel(FileId directory) =>
        nodes.Find(directory) is { } node && mount.Notifier.DropAttributes(node);

    /// <summary>Returns false if the path has changed again, or the kernel did not get its locks at once.</summary>
    private async Task<bool> TryLookUpAsync(FileId directory)
    {
        var call = new Call(new(Operation.GetPath, directory));
        var reply = await calls.SubmitAsync(call);
        if (reply.Error == Errno.Stale)
            return true; // It was deleted.
        if (reply.Error != 0)
            throw new FuseException(reply.Error);

        await _workers.SwitchTo();
        return mount.TryLookUp(call.Result.Span);
    }
}
