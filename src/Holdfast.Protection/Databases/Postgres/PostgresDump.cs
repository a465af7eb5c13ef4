namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Runs <c>pg_dump</c> against a temporary server.</summary>
internal sealed class PostgresDump(string name, string programs, FileOwner owner, PostgresAddress address, string role)
{
    private const string FailureCode = "database.dump-failed";

    public async Task RunAsync(DatabaseDumpRequest request, CancellationToken cancellationToken)
    {
        string[] connection =
        [
            "-h",
            address.Host,
            "-U",
            role,
            "-w",
            "-d",
            PsqlSession.ConnectionString(request.Database),
        ];
        string[] tables = [.. request.Tables, .. await PartitionsAsync(request, connection, cancellationToken)];
        await DatabaseProgram.WriteAsync(
            owner,
            Path.Combine(programs, "pg_dump"),
            [
                .. connection,
                request.AsText ? "-Fp" : "-Fc",
                "--strict-names",
                .. tables.Select(table => "--table=" + table),
            ],
            request.Output,
            FailureCode,
            cancellationToken
        );
    }

    /// <summary>By itself, pg_dump writes a partitioned table without its partitions, and so without rows.</summary>
    private async Task<List<string>> PartitionsAsync(
        DatabaseDumpRequest request,
        string[] connection,
        CancellationToken cancellationToken
    )
    {
        List<string> partitions = [];
        foreach (var pattern in request.Tables)
        {
            // psql's \dt has the same pattern rules. Its rows are schema, name, type and owner.
            var (exit, output, error) = await DatabaseProgram.TryAsync(
                owner,
                Path.Combine(programs, "psql"),
                [.. connection, "-XqAtz0", "-v", "pattern=" + pattern, "-c", @"\dt :pattern"],
                cancellationToken
            );
            if (exit != 0)
                throw new HoldfastException(ErrorKind.Conflict, FailureCode, DatabaseProgram.LastLines(error));
            foreach (var row in output.Split('\0').Chunk(4).Where(row => row is [_, _, "partitioned table", _]))
            {
                await using var session = await PsqlSession.OpenAsync(
                    name,
                    programs,
                    owner,
                    address,
                    role,
                    request.Database,
                    cancellationToken
                );
                var table = $"format('%I.%I', {PsqlSession.Literal(row[0])}, {PsqlSession.Literal(row[1])})";
                var names = await session.AskJsonAsync(
                    $"select json_agg(relid::text) from pg_partition_tree({table}::regclass)",
                    cancellationToken
                );
                partitions.AddRange(names.EnumerateArray().Select(each => each.GetString()!));
            }
        }

        return partitions;
    }
}
