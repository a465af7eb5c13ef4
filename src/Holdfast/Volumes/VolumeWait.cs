using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Volumes;

namespace Holdfast.Cli.Volumes;

/// <summary>Waits for a shared volume, and shows each member's progress.</summary>
internal static class VolumeWait
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <exception cref="WaitTimeoutException">It took longer than <paramref name="limit"/>.</exception>
    public static Task UntilAsync(
        Invocation run,
        string name,
        string title,
        TimeSpan limit,
        Func<ClusterVolume, bool> isReached,
        CancellationToken cancellationToken
    ) => ProgressView.RunAsync(run.Report, title, async say =>
        {
            var time = run.Surroundings.Time;
            HashSet<string> shown = [];
            for (var begun = time.GetTimestamp(); ; await Task.Delay(PollInterval, time, cancellationToken))
            {
                var volume = await run.Agent.CallAsync(ClusterVolumeApi.Get.At(name), cancellationToken);
                var states = volume.Mounts.Select(mount => $"{mount.Node}: {Phrases.Word(mount.State)}").ToList();
                states.Concat(volume.Problems).Where(shown.Add).ToList().ForEach(line => say(line));
                if (isReached(volume))
                    return;
                if (time.GetElapsedTime(begun) > limit)
                {
                    var problems =
                        volume.Problems.Count > 0 ? string.Join(' ', volume.Problems) : string.Join("; ", states);
                    throw new WaitTimeoutException(
                        $"Timed out after {Durations.Format(limit)}. {problems}",
                        "The operation continues in the background; see 'holdfast volume list'."
                    );
                }
            }
        });
}
