using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.History;

/// <summary>What the management service needs from its agent to move history. The service audits the move itself.</summary>
public static class HistoryStorageApi
{
    private static readonly ApiGroup Group = new(ApiArea.Settings, ApiServers.NodeSocket);

    public static Contract<HistoryFile> GetFile =>
        new(Group, "/management/history/files/{node}", "Describes a node's SQLite history.", Reveals)
        {
            IsAudited = false,
        };

    public static Contract<HistoryFileRange, Stream> ReadFile =>
        new(Group, "POST /management/history/files/{node}/read", Reveals, [], "Reads part of a node's SQLite history.")
        {
            IsAudited = false,
        };

    public static Contract<HistoryLogin> GetLogin =>
        new(Group, "/management/history/databases/{role}", "Returns the history login of a database role.", Reveals)
        {
            IsAudited = false,
        };

    public static Contract<Done> CreateAccount =>
        new(
            Group,
            "POST /management/history/databases/{role}/account",
            Configures,
            [],
            "Creates the history account and database in a database role, unless they exist."
        )
        {
            IsAudited = false,
        };
}

/// <summary>A node's SQLite history.</summary>
/// <param name="Version">Changes whenever the file or its WAL does; empty if the node has no file.</param>
public sealed record HistoryFile(string Path, string Version, long Bytes, long WalBytes);

/// <summary>A part of the file or of its WAL. The node chooses the length.</summary>
public sealed record HistoryFileRange(bool Wal, long Offset);

/// <summary>How the management service connects to a database role.</summary>
/// <param name="Hosts">The members as host:port, the primary first.</param>
/// <param name="CaCertificate">The database's certificate authority, as PEM.</param>
/// <param name="HasSynchronousStandby">Whether a running standby holds every acknowledged commit.</param>
public sealed record HistoryLogin(
    IReadOnlyList<string> Hosts,
    string Password,
    string CaCertificate,
    bool HasSynchronousStandby
)
{
    /// <summary>The name of the account and of its database.</summary>
    public const string Account = "holdfast_history";

    /// <summary>Keeps the password out of logs.</summary>
    public override string ToString() => nameof(HistoryLogin);
}
