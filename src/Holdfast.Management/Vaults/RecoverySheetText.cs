using System.Globalization;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Vaults;

/// <summary>Writes a recovery sheet. Its indented lines are shell commands.</summary>
internal static class RecoverySheetText
{
    public static string Write(VaultRecord vault, VaultAccessInfo access, DateTimeOffset now)
    {
        var machine = vault.Node is { } node ? $" (accessed from {node})" : "";
        return $"""
            Holdfast recovery sheet for vault {vault.Name}
            Written on {now.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)}

            Store this sheet outside the cluster, for example in a password manager or a safe.
            Without the password, the backups cannot be read. Anyone who has it can read them.

            Location: {access.Location}{machine}
            Password: {access.Password}

            To restore without the cluster, use either program on a machine that can reach the location.
            Replace latest with the ID of the snapshot that you need.
            A location on SFTP or rclone also needs its SSH key or rclone configuration.

            With Holdfast:
            {Commands("holdfast", "HOLDFAST_VAULT", "HOLDFAST_PASSWORD", access)}

            With restic:
            {Commands("restic", "RESTIC_REPOSITORY", "RESTIC_PASSWORD", access)}

            For databases, see 'holdfast database list' and 'holdfast database restore --help'.
            Copies of fleet machines are separate vaults in fleet/NAME below the location, with the same
            password. To restore only their server, see 'holdfast fleet recover --help'.

            To rebuild a lost cluster, the vault needs its manifest, from a policy with a cluster item.
            If the cluster has a recovery key, you need that too. Keep the former hosts powered off.

            1. Install Holdfast, etcd and your services' packages on one or more new hosts. Attach a blank
               disk for each lost one, and make the location reachable from every host.
            2. On the first host: holdfast cluster create NAME --address ADDRESS
            3. For each other host, get a token on the first: holdfast cluster token
               Then, on that host: holdfast node join --token TOKEN --address ADDRESS
            4. On the first host, run the unset and export lines under "With Holdfast".
            5. List the former nodes, disks and backups: holdfast recover runbook
            6. Review the plan, and restore: holdfast recover cluster
               The plan names the options that it needs, such as --devices or --recovery-key-file.
               If this vault is a copy, add --replaces-vault with the location of the lost one.
               It also lists what it does not restore. After an interruption, run the command again.
            7. Check the data, then resume pruning: holdfast recover cluster --complete

            """;
    }

    private static string Commands(
        string program,
        string vaultVariable,
        string passwordVariable,
        VaultAccessInfo access
    )
    {
        // Older versions of restic read a REST login only from the URL.
        var (location, login) = (access.Location, access.Login);
        if (
            login is not null
            && location.StartsWith("rest:", StringComparison.Ordinal)
            && !location.Contains('@', StringComparison.Ordinal)
        )
        {
            var host = location.IndexOf("://", StringComparison.Ordinal) + 3;
            location = location.Insert(
                host,
                $"{Uri.EscapeDataString(login.User)}:{Uri.EscapeDataString(login.Password)}@"
            );
            login = null;
        }

        string[] variables =
        [
            $"{vaultVariable}={location}",
            $"{passwordVariable}={access.Password}",
            .. login?.ToVariables(location) ?? [],
        ];
        string[] lines =
        [
            // These would override, or conflict with, the exported variables.
            "unset HOLDFAST_PASSWORD_FILE RESTIC_PASSWORD_FILE RESTIC_PASSWORD_COMMAND RESTIC_REPOSITORY_FILE",
            .. variables.Select(Export),
            $"{program} snapshots",
            $"{program} restore latest --target restored",
        ];
        return string.Join('\n', lines.Select(line => "    " + line));
    }

    private static string Export(string variable)
    {
        var parts = variable.Split('=', 2);
        return $"export {parts[0]}='{parts[1].Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }
}
