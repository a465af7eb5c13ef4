namespace Holdfast.Contracts.Policies;

/// <summary>What has vanished from a vault, although its policies keep it.</summary>
/// <param name="Snapshots">The restore points, the oldest first.</param>
/// <param name="DataKeptUntil">Until when a prune frees nothing in the vault; null if it does.</param>
/// <param name="VaultId">The ID of the vault that was compared; null if none was.</param>
public sealed record MissingReport(
    string Vault,
    IReadOnlyList<MissingSnapshot> Snapshots,
    IReadOnlyList<MissingLog> Logs,
    DateTimeOffset? DataKeptUntil = null,
    string? VaultId = null
);

/// <param name="Id">The start of its first ID. A copy has the one of its original.</param>
/// <param name="IsRepeated">Whether it was missing before, so that no copy job brings it back.</param>
public sealed record MissingSnapshot(
    string Id,
    DateTimeOffset Time,
    string Host,
    DateTimeOffset Noticed,
    bool IsRepeated
);

/// <summary>A period of a database's log, of which the vault has lost some or all.</summary>
public sealed record MissingLog(string Database, DateTimeOffset From, DateTimeOffset Until, DateTimeOffset Noticed);

/// <param name="Snapshots">At least 8 digits of the first ID of each; null for everything that is missing.</param>
/// <param name="NoticedUntil">Leaves out what was noticed later, as after a dry run; null for no limit.</param>
public sealed record AcceptLossRequest(IReadOnlyList<string>? Snapshots = null, DateTimeOffset? NoticedUntil = null);

/// <param name="Effects">One sentence for each restore point or log that is given up.</param>
/// <param name="NoticedUntil">The value with which a request accepts no more than this.</param>
public sealed record AcceptLossResult(string Message, IReadOnlyList<string> Effects, DateTimeOffset NoticedUntil);
