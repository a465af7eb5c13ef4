using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Helpers;

/// <summary>What a helper has besides its request.</summary>
public sealed class HelperContext(
    HelperChannel channel,
    IReadOnlyDictionary<string, VaultLogin> logins,
    TimeProvider time
)
{
    /// <inheritdoc cref="HelperRequest.Logins"/>
    public IReadOnlyDictionary<string, VaultLogin> Logins => logins;

    /// <inheritdoc cref="HelperRequest.Cache"/>
    public string? Cache { get; init; }

    public TimeProvider Time => time;

    public void Report(HelperProgress progress) =>
        channel.Send(HelperMessageKind.Progress, progress, HelperJson.Default.HelperProgress);

    public void Warn(string message) => Warn(HelperWarningKind.General, message);

    public void Warn(HelperWarningKind kind, string message) =>
        channel.Send(HelperMessageKind.Warning, new(kind, message), HelperJson.Default.HelperWarning);
}
