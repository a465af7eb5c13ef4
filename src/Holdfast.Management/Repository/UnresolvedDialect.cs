using System.Data.Common;

namespace Holdfast.Management.Repository;

/// <summary>Stands in for a database role whose login is not known. Every connection attempt fails with the reason.</summary>
internal sealed class UnresolvedDialect(string role, string reason) : ISqlDialect
{
    public string Kind => "postgres";

    public string Spoken => $"role {role}";

    public Task<DbConnection> OpenAsync(CancellationToken cancellationToken) => throw new IOException(reason);

    public bool IsOutage(Exception exception) => exception is IOException;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public Task<DbTransaction> BeginWriteAsync(DbConnection connection, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task LockSchemaAsync(DbTransaction transaction, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<bool> HasTableAsync(DbTransaction transaction, string table) => throw new NotSupportedException();

    public string Translate(string migration) => throw new NotSupportedException();
}
