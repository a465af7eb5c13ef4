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

    [LoggerMessage(6204, LogLevel.Warning, "Starting despite a damaged record: {Message}")]
    public static partial void RecordDamaged(ILogger logger, string message);

    [LoggerMessage(6205, LogLevel.Information, "Retention removed copy {Snapshot} from {Location}")]
    public static partial void ForgotCopy(ILogger logger, string snapshot, string location);

    [LoggerMessage(6220, LogLevel.Warning, "Maintenance of the vault of {Machine}: {Action}")]
    public static partial void Repaired(ILogger logger, string machine, string action);

    [LoggerMessage(6221, LogLevel.Information, "A prune of the vault of {Machine} freed {Bytes} bytes")]
    public static partial void Pruned(ILogger logger, string machine, long bytes);

    [LoggerMessage(6206, LogLevel.Warning, "{Location} refuses deletions, so its expired copies are kept")]
    public static partial void CopiesKept(ILogger logger, string location);
}
