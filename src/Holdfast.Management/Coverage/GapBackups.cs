using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Coverage;

/// <summary>Starts the base backups after a gap in a log, or a failed replay of it.</summary>
internal sealed partial class GapBackups(AgentLink agent, TimeProvider time, ILogger logger)
{
    // An archive command that keeps losing segments must not keep the server busy with base backups.
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly Dictionary<string, long> _started = [];

    public async Task StartAsync(IEnumerable<string> jobs, CancellationToken token)
    {
        foreach (var job in jobs)
        {
            if (_started.TryGetValue(job, out var last) && time.GetElapsedTime(last) < Interval)
                continue;
            try
            {
                await agent.CallAsync(JobApi.Run.At(job), token);
                Log.Started(logger, job);
            }
            catch (HoldfastException refused) when (refused.Kind != ErrorKind.Unavailable)
            {
                Log.Refused(logger, job, refused.Message);
            }

            _started[job] = time.GetTimestamp();
        }
    }

    private static partial class Log
    {
        [LoggerMessage(6441, LogLevel.Information, "Started job {Job}, because its database's log cannot be replayed.")]
        public static partial void Started(ILogger logger, string job);

        [LoggerMessage(6442, LogLevel.Warning, "Cannot start job {Job} for a new base backup: {Reason}")]
        public static partial void Refused(ILogger logger, string job, string reason);
    }
}
