using System.Text.RegularExpressions;

namespace Holdfast.Workers.Postgres;

/// <summary>Finds settings with which an adoption would break clients, standbys or backups, or expose the database. Pure.</summary>
internal static partial class AdoptionChecks
{
    private const string DebianCertificate = "/etc/ssl/certs/ssl-cert-snakeoil.pem";

    private static readonly string[] Archivers = ["archive_library", "archive_command"];
    private static readonly string[] TlsPaths = ["ssl_ca_file", "ssl_crl_file", "ssl_crl_dir", "ssl_dh_params_file"];

    public static (string Code, string Cause, string Hint)? FindObstacle(AdoptedConfiguration settings, string role)
    {
        var certificate = settings.ValueOf("ssl_cert_file") ?? "server.crt";
        if (IsOn(settings.ValueOf("ssl")) && certificate != DebianCertificate)
        {
            return (
                "certificate",
                $"its certificate '{certificate}' would be replaced, and clients that verify it would fail",
                $"Give them the new CA (holdfast database credentials {role} --ca). To confirm, set ssl = off in its "
                    + "configuration; Holdfast turns TLS on again."
            );
        }

        var mode = settings.ValueOf("archive_mode");
        if (
            (IsOn(mode) || "always".Equals(mode, StringComparison.OrdinalIgnoreCase))
            && Archivers.FirstOrDefault(name => settings.ValueOf(name) is { Length: > 0 }) is { } archiver
        )
        {
            // The value is not shown, because it may hold a password.
            return (
                "archiving",
                $"its {archiver} would stop, and backups that depend on it would get no more WAL",
                "To confirm, set archive_mode = off in its configuration. Then add a backup job for the role."
            );
        }

        string[] paths = IsOn(settings.ValueOf("logging_collector")) ? [.. TlsPaths, "log_directory"] : TlsPaths;
        if (paths.FirstOrDefault(name => settings.ValueOf(name) is ['/', ..]) is { } local)
        {
            return (
                "local-path",
                $"{local} is '{settings.ValueOf(local)}', and a standby without that path would not start",
                "Remove it from the database's configuration. To keep it, create the path on every member and set it "
                    + "in the role's 'parameters'."
            );
        }

        var listened = (settings.ValueOf("listen_addresses") ?? "localhost").Split(
            ',',
            StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries
        );
        var rules = settings.Rules.Replace("\\\n", "").Split('\n').Select(line => line.Split('#')[0].Trim());
        if (listened.All(Loopback().IsMatch) && rules.FirstOrDefault(TrustsNetwork) is { } rule)
        {
            return (
                "trust",
                $"a member listens on all addresses, so the rule '{rule}' would admit the network without a password",
                "Change that rule in pg_hba.conf, or confirm it with listen_addresses = '*' in its configuration."
            );
        }

        return null;
    }

    // PostgreSQL accepts every unambiguous prefix of a boolean.
    private static bool IsOn(string? value) => value?.ToLowerInvariant() is "on" or "1" or ['t' or 'y', ..];

    private static bool TrustsNetwork(string rule) =>
        rule.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            is [not "local", _, _, var address, .. var rest]
        && rest.Contains("trust")
        && !Loopback().IsMatch(address);

    [GeneratedRegex(@"^(127\.[0-9.]+(/([89]|[1-3][0-9]))?|::1(/128)?|localhost|samehost)\z")]
    private static partial Regex Loopback();
}
