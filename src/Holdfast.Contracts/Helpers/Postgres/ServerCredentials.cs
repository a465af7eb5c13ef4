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
    public override string ToString() => nameof(ServerCredentials);
}
