using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Resources.Services;

/// <summary>What Debian's unit of a common service does not say about it.</summary>
/// <param name="Configuration">The directory of its configuration.</param>
/// <param name="Account">The account that owns its data.</param>
/// <param name="Test">The command that checks its configuration, as root; none if it has no such command.</param>
internal sealed record KnownService(string Configuration, string? Account, params string[] Test)
{
    /// <summary>Gets the package of its server, if the unit's program belongs to another.</summary>
    public string? Package { get; init; }

    /// <summary>Gets a probe to propose instead of a TCP connection.</summary>
    public CommandProbe? Probe { get; init; }

    /// <param name="unit">The unit's real name.</param>
    public static KnownService? Find(string unit) =>
        Path.GetFileNameWithoutExtension(unit).Split('@') switch
        {
            ["nginx"] => new("/etc/nginx", "www-data", "nginx", "-t", "-q"),
            ["apache2"] => new("/etc/apache2", "www-data", "apache2ctl", "configtest"),
            ["haproxy"] => new("/etc/haproxy", "haproxy", "haproxy", "-c", "-f", "/etc/haproxy/haproxy.cfg"),
            ["smbd"] => new("/etc/samba", null, "testparm", "--suppress-prompt"),
            ["redis-server"] => new("/etc/redis", "redis"),
            ["mysql"] => new("/etc/mysql", "mysql", "mysqld", "--validate-config", "--user=mysql"),
            ["mariadb"] => new("/etc/mysql", "mysql", "mariadbd", "--help", "--verbose", "--user=mysql")
            {
                // MariaDB logs a warning for each connection that does not log in.
                Probe = new("mysql", ["mariadb-admin", "--user=mysql", "ping"]),
            },
            ["postgresql", var instance] when instance.Split('-', 2) is [var version, var name] => Postgres(
                version,
                $"/etc/postgresql/{version}/{name}"
            ),
            _ => null,
        };

    private static KnownService Postgres(string version, string folder) =>
        new(
            folder,
            "postgres",
            [
                "runuser",
                "-u",
                "postgres",
                "--",
                $"/usr/lib/postgresql/{version}/bin/postgres",
                "-C",
                "port",
                "-D",
                folder,
            ]
        )
        {
            Package = $"postgresql-{version}",
        };
}
