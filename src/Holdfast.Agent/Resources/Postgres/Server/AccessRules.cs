namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Renders <c>pg_hba.conf</c> and <c>pg_ident.conf</c>. Without client rules, the gate is closed.</summary>
internal static class AccessRules
{
    /// <summary>The rules for the agent, backups and other members, which come first.</summary>
    public static string[] ForMembers(PostgresServerOptions options) =>
        [
            "# Written by Holdfast. Change the role's 'pg-hba' instead.",
            $"local all,replication \"{options.Credentials.Administrator}\" peer map=holdfast",
            $"local all,replication \"{options.User}\" peer",
            $"hostssl postgres,replication \"{options.Credentials.ReplicationUser}\" all scram-sha-256",
        ];

    /// <summary>The rules for Holdfast's own client accounts, then the role's, then those of the data directory.</summary>
    public static string[] ForClients(PostgresServerOptions options, IEnumerable<string> declared, string own) =>
        [
            $"hostssl all \"{options.Credentials.Administrator}\" all scram-sha-256",
            "hostssl holdfast_history holdfast_history all scram-sha-256",
            $"host all holdfast_history,\"{options.Credentials.ReplicationUser}\" all reject",
            .. declared.Select(line => line.ReplaceLineEndings(" ")),
            .. own.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.Length > 0 && line[0] != '#'),
        ];

    public static string Ident(PostgresServerOptions options, string own) =>
        $"""
            holdfast "{Environment.UserName}" "{options.Credentials.Administrator}"
            holdfast "{options.User}" "{options.Credentials.Administrator}"
            {own}
            """;
}
