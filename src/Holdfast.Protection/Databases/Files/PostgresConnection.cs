using Holdfast.Linux.Accounts;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Files;

/// <summary>A superuser's session with the server of a data directory, with a slot that holds its WAL.</summary>
internal sealed record PostgresConnection(PsqlSession Session, ServerFacts Server, string Slot) : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>Connects as the directory's owner: with that user's name, or else as <c>postgres</c>.</summary>
    /// <exception cref="HoldfastException">Its message is a clause that gives the cause.</exception>
    public static async Task<PostgresConnection> OpenAsync(
        string data,
        PostmasterFile postmaster,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var owner = FileOwner.Of(data);
        var address = postmaster.Address
            ?? throw DatabaseErrors.Unreachable(data, "it listens on no Unix socket or loopback address");
        using var limit = new CancellationTokenSource(Limit, time);
        using var connecting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        HoldfastException? first = null;
        foreach (var role in ((string?[])[Account.NameOfUser(owner.User), "postgres"]).OfType<string>().Distinct())
        {
            PsqlSession? session = null;
            try
            {
                session = await PsqlSession.OpenAsync(
                    data,
                    ProgramsOf(data),
                    owner,
                    address,
                    role,
                    "postgres",
                    connecting.Token
                );
                var connection = await ReserveAsync(data, session, connecting.Token);
                session = null;
                return connection;
            }
            catch (HoldfastException refused)
            {
                first ??= refused;
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                throw DatabaseErrors.Unreachable(data, $"it did not answer within {Limit.TotalSeconds} s");
            }
            finally
            {
                await (session?.DisposeAsync() ?? default);
            }
        }

        throw first!;
    }

    public ValueTask DisposeAsync() => Session.DisposeAsync();

    private static async Task<PostgresConnection> ReserveAsync(
        string data,
        PsqlSession session,
        CancellationToken cancellationToken
    )
    {
        var server = await ServerFacts.QueryAsync(session, cancellationToken);
        var slot = await BackupMode.ReserveWalAsync(session, cancellationToken);
        // A stale or copied postmaster.pid can name another server's socket. Only this one's slot appears here.
        return BytePaths.IsDirectory($"{data}/pg_replslot/{slot}")
            ? new(session, server, slot)
            : throw DatabaseErrors.Unreachable(data, "another server answers at the address in postmaster.pid");
    }

    // Any psql will do, so without the server's version it is taken from PATH.
    private static string ProgramsOf(string data) =>
        PostmasterFile.TryReadText($"{data}/PG_VERSION")?.Trim() is { Length: > 0 } major
        && major.All(char.IsAsciiDigit)
            ? PostgresPrograms.TryFind(major, null) ?? ""
            : "";
}
