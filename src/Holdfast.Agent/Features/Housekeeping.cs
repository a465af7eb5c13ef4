using Holdfast.Agent.Events;
using Holdfast.Store;

namespace Holdfast.Agent.Features;

/// <summary>
/// Keeps loops going that the lease of the node, and so its roles, must not depend on: one that breaks, because the disk is full or the store did not say whether it took
/// something, begins anew, where an agent that ended for it would break at the same thing again and again.
/// </summary>
internal sealed class Housekeeping(EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Recovered = TimeSpan.FromMinutes(1);

    /// <summary>Runs a loop until it ends by itself, or until cancelled.</summary>
    /// <param name="what">What it looks after, to follow "cannot look after".</param>
    /// <param name="loop">The loop; it must be right to begin it again at any time.</param>
    public async Task KeepAsync(string what, Func<CancellationToken, Task> loop, CancellationToken cancellationToken)
    {
        var told = "";
        while (true)
        {
            var begun = time.GetTimestamp();
            try
            {
                await loop(cancellationToken);
                return;
            }
            catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
            {
                if (told != exception.Message || time.GetElapsedTime(begun) > Recovered)
                    journal.Add("node.housekeeping", $"Background task '{what}' failed on node {journal.Node}: {exception.Message.TrimEnd('.')}. It will be retried.");
                told = exception.Message;
            }

            await time.PauseAsync(Pause, cancellationToken);
        }
    }
}
