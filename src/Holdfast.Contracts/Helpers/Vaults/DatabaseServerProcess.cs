namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>How a <c>process</c> resource runs PostgreSQL on a restored data directory.</summary>
/// <param name="Command">The server, in the foreground.</param>
/// <param name="ReadinessCommand">Succeeds when recovery has ended and the server accepts connections.</param>
public sealed record DatabaseServerProcess(
    string User,
    IReadOnlyList<string> Command,
    IReadOnlyList<string> ReadinessCommand
);
