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

    /// <summary>By itself, pg_dump writes a table without the rows of its partitions and child tables.</summary>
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
                [.. connection, "-XqAtz0", "-v", "pattern=" + pattern, "-c", @"\dtE :pattern"],
                cancellationToken
            );
            if (exit != 0)
                throw new HoldfastException(ErrorKind.Conflict, FailureCode, DatabaseProgram.LastLines(error));
            foreach (var row in output.Split('\0').Chunk(4).Where(row => row.Length == 4))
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
                foreach (
                    var member in (await session.AskJsonAsync(FamilyOf(table), cancellationToken)).EnumerateArray()
                )
                {
                    var (found, isOmitted) = (member[0].GetString()!, member[1].GetBoolean());
                    partitions.Add(isOmitted ? throw WithoutRows(found) : found);
                }
            }
        }

        return partitions;
    }

    // The second value says whether pg_dump omits rows: of a foreign table, and of one that an extension owns.
    private static string FamilyOf(string table) =>
        $"""
            with recursive family(id) as (
              select {table}::regclass::oid union select inhrelid from pg_inherits join family on inhparent = id)
            select json_agg(json_build_array(id::regclass::text, relkind = 'f' or exists (
              select from pg_depend where (classid, objid, deptype) = ('pg_class'::regclass, id, 'e'))))
            from family join pg_class on pg_class.oid = id
            """;

    private static HoldfastException WithoutRows(string table) =>
        new(
            ErrorKind.Conflict,
            FailureCode,
            $"The dump would lack rows of {table}, which is a foreign table or belongs to an extension.",
            "Dump the whole database, or use 'holdfast database restore' and copy the rows from that server."
        );
}
