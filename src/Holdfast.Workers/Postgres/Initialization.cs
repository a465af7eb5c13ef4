using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;

namespace Holdfast.Workers.Postgres;

/// <summary>Creates the first copy of a database, by <c>initdb</c> or from what the caller has staged.</summary>
internal sealed class Initialization(MemberRequest request, MemberStorage directory)
{
    /// <summary>Creates or resets the administrator and the replication account in a stopped database.</summary>
    public static Task CreateAccountsAsync(
        MemberPrograms programs,
        string data,
        ServerCredentials credentials,
        CancellationToken cancellationToken
    )
    {
        string[] statements =
        [
            .. Account(credentials.Administrator, "SUPERUSER", credentials.AdministratorPassword),
            .. Account(credentials.ReplicationUser, "NOSUPERUSER REPLICATION", credentials.ReplicationPassword),
            $"GRANT CONNECT ON DATABASE postgres TO {Identifier(credentials.ReplicationUser)}",
            $"GRANT EXECUTE ON FUNCTION {string.Join(", ", MemberSource.RewindFunctions)} TO {Identifier(credentials.ReplicationUser)}",
        ];
        return programs.RunSqlAsync(data, "postgres", string.Join('\n', statements), cancellationToken);
    }

    public void Stage()
    {
        if (directory.State is not DataDirectoryState.Empty && !IsUnfinished)
            throw directory.Refusal();
        directory.Begin(DirectoryStep.Initialize);
        directory.Wipe();
        directory.CreateStaging();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var staging = directory.Staging;
        if (!request.IsStaged)
        {
            Stage();
            string[] arguments =
            [
                "-D",
                staging,
                "--data-checksums",
                "--encoding=UTF8",
                "--locale=C.UTF-8",
                "--auth=reject",
                "--no-sync",
            ];
            await MemberPrograms.Newest(request.Bin).RunAsync("initdb", arguments, cancellationToken);

            DurableFile.Write(
                Path.Combine(staging, "pg_hba.conf"),
                "local all all peer\n"u8,
                MemberStorage.PrivateFile
            );
        }
        else if (!IsUnfinished)
        {
            throw directory.Refusal();
        }

        var programs = MemberPrograms.Of(staging, request.Bin);
        await directory.SyncStagingAsync(programs, cancellationToken);
        await directory.InstallAsync(cancellationToken);
        if (request.IsStaged)
        {
            await new Adoption(request, directory).ConvertAsync(programs, null, cancellationToken);
            return;
        }

        await CreateAccountsAsync(programs, directory.Data, request.Credentials, cancellationToken);
        directory.Finish(
            DirectoryStep.Initialize,
            (await programs.ReadControlAsync(directory.Data, cancellationToken)).SystemId
        );
    }

    private bool IsUnfinished => directory.Marker is { Step: DirectoryStep.Initialize, CopyId: null };

    private static string[] Account(string name, string attributes, string password) =>
        [
            // A restored database may have the account, and exit_on_error also ends the server on a caught error.
            $"DO {Literal($"BEGIN IF NOT EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = {Literal(name)}) THEN CREATE ROLE {Identifier(name)}; END IF; END")}",
            $"ALTER ROLE {Identifier(name)} LOGIN {attributes} VALID UNTIL 'infinity' PASSWORD {Literal(password)}",
        ];

    private static string Identifier(string name) => $"\"{name.Replace("\"", "\"\"")}\"";

    private static string Literal(string text) =>
        $"E'{text.Replace(@"\", @"\\").Replace("'", "''").Replace("\n", @"\n")}'";
}
