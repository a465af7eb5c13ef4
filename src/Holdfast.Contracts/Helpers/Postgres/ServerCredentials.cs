namespace Holdfast.Contracts.Helpers.Postgres;

/// <summary>The database's accounts and its certificate authority.</summary>
public sealed record ServerCredentials(
    string Administrator,
    string AdministratorPassword,
    string ReplicationUser,
    string ReplicationPassword,
    string AuthorityPem
)
{
    /// <summary>Gets the password of the management history's account; null if it was never replaced.</summary>
    public string? HistoryPassword { get; init; }

    public override string ToString() => nameof(ServerCredentials);
}
