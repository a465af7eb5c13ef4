using Holdfast.Contracts.Client;

namespace Holdfast.Contracts.Nodes;

/// <summary>Requests runs for callers that rely on them to include every change made so far.</summary>
public static class FreshRuns
{
    public const string Parameter = "fresh";

    /// <summary>Sends the parameter only when it is needed, because an older agent refuses it.</summary>
    public static async Task<JobRunAnswer> RunFreshAsync(this IClusterClient api, string job, CancellationToken stop) =>
        await api.CallAsync(JobApi.Run.At(job), stop) is { HasBegun: false } answer
            ? answer
            : await api.QueueRunAsync(job, stop);

    /// <summary>Follows an answer whose run had begun.</summary>
    public static Task<JobRunAnswer> QueueRunAsync(this IClusterClient api, string job, CancellationToken stop) =>
        api.CallAsync(JobApi.Run.At(job).With(Parameter, true), stop);
}
