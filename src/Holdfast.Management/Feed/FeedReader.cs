using System.Text.Json;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Feed;

/// <summary>Reads the agent's feed into the view, and starts afresh regularly and after every interruption.</summary>
/// <param name="changed">Called after every line.</param>
internal sealed partial class FeedReader(
    AgentLink agent,
    ClusterFollower follower,
    IDeclarationSchema schema,
    AgentClock time,
    Action changed,
    ILogger<FeedReader> logger
)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromMinutes(1);

    // Starting afresh changes every rule's inputs. Just before their own refresh, that runs them once and not twice.
    private static readonly TimeSpan Lifetime = Rule.Refresh - TimeSpan.FromSeconds(10);

    private string? _lastError;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            using var silence = new CancellationTokenSource(SilenceLimit, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, cancellationToken);
            try
            {
                try
                {
                    await ReadAsync(agent.FollowAsync(FeedApi.Follow, either.Token), silence);
                }
                catch (HoldfastException error) when (AgentQueries.IsUnknown(error))
                {
                    await ReadAsync(new AgentQueries(agent).PollAsync(time, either.Token), silence);
                }
            }
            catch (Exception error)
                when (error
                        is HoldfastException
                            or HttpRequestException
                            or IOException
                            or JsonException
                            or OperationCanceledException
                    && !cancellationToken.IsCancellationRequested
                )
            {
                // Mostly the agent is being restarted, which the roles do not notice.
                if (follower is { View: not null, IsCurrent: false } && _lastError != error.Message)
                    LogInterrupted(logger, _lastError = error.Message);
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    private async Task ReadAsync(IAsyncEnumerable<FeedUpdate> updates, CancellationTokenSource silence)
    {
        var started = time.GetTimestamp();
        FeedView? view = null;
        await foreach (var update in updates)
        {
            silence.CancelAfter(SilenceLimit);
            time.Observe(update.Agent);
            view = view?.Apply(update) ?? FeedView.Of(update, follower.View?.Roles ?? new(schema));
            follower.Publish(view);
            _lastError = null;
            changed();
            if (time.GetElapsedTime(started) >= Lifetime)
                return;
        }
    }

    [LoggerMessage(6310, LogLevel.Warning, "Cannot follow the cluster through the agent: {Reason}")]
    private static partial void LogInterrupted(ILogger logger, string reason);
}
