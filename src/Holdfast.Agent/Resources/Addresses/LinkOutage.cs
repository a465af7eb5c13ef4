using Holdfast.Configuration;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Resources.Addresses;

/// <summary>
/// Waits out a link outage. Restarting a role never repairs a link, and a failover helps only when another possible
/// owner has one.
/// </summary>
internal static partial class LinkOutage
{
    /// <summary>How long a running role stays while another node has a link; switch ports return one by one.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(4);

    /// <summary>The longest wait. It ends so that the outage raises an alert, and older peers cannot be asked.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(45);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns null as soon as <paramref name="findProblem"/> does, or the problem when time is up.</summary>
    public static async Task<string?> WaitAsync(
        ResourceContext context,
        Func<string?> findProblem,
        TimeSpan grace,
        CancellationToken cancellationToken
    )
    {
        var time = context.Time;
        var started = time.GetTimestamp();
        long? alternativeSince = null;
        for (var isFirst = true; findProblem() is { } problem; isFirst = false)
        {
            if (isFirst)
                LogWaiting(context.Logger, context.Unit, problem);

            var hasAlternative = await HasAlternativeAsync(context, cancellationToken);
            alternativeSince = hasAlternative ? alternativeSince ?? time.GetTimestamp() : null;
            var isGraceOver = alternativeSince is { } since && time.GetElapsedTime(since) >= grace;
            if (isGraceOver || time.GetElapsedTime(started) >= Limit)
                return findProblem();

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        return null;
    }

    private static async Task<bool> HasAlternativeAsync(ResourceContext context, CancellationToken cancellationToken)
    {
        var (address, name) = (context.Resource.RequiredText("address"), context.Resource.Text("interface"));
        var linked = await context.Peers.WhoHasLinkAsync(address, name, cancellationToken);
        return linked.Any(node => context.Role.PossibleOwners.IsEmpty || context.Role.PossibleOwners.Contains(node));
    }

    [LoggerMessage(3120, LogLevel.Warning, "{Unit} is waiting for its network link: {Problem}")]
    private static partial void LogWaiting(ILogger logger, string unit, string problem);
}
