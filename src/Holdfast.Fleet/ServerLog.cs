using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet;

internal static partial class ServerLog // Event ids 6200-6299: fleet server.
{
    [LoggerMessage(6201, LogLevel.Warning, "The request {Path} failed: {Message}")]
    public static partial void RequestFailed(ILogger logger, string path, string message);

    [LoggerMessage(6202, LogLevel.Warning, "{Task} failed: {Message}")]
    public static partial void TaskFailed(ILogger logger, string task, string message);

    [LoggerMessage(6203, LogLevel.Information, "Retention removed snapshot {Snapshot} of {Machine}")]
    public static partial void Forgot(ILogger logger, string snapshot, string machine);
}
