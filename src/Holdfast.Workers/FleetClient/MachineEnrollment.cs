using System.Net;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Workers.FleetClient;

/// <summary>Exchanges an enrollment token for a machine's configuration.</summary>
internal static class MachineEnrollment
{
    private static readonly string? Version = typeof(MachineEnrollment).Assembly.GetName().Version?.ToString(3);

    /// <exception cref="HoldfastException"><c>fleet.enrolled</c>, or an error of the connection.</exception>
    public static async Task<MachineConfig> EnrollAsync(
        MachineDirectory directory,
        FleetEnrollmentToken token,
        IReadOnlyList<string> allowed,
        CancellationToken cancellationToken
    )
    {
        if (directory.Has(MachineDirectory.Config))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.enrolled",
                $"This machine is already enrolled as {directory.ReadConfig()}.",
                "To enroll it again, first run: holdfast fleet leave"
            );
        }

        var authority = await FleetConnection.FetchAuthorityAsync(token, cancellationToken);
        // Saved first, so that a lost response does not waste the token.
        var credential = directory.EnsureCredential();
        directory.Write(MachineDirectory.Authorities, authority);
        using var connection = FleetConnection.Open(token.Url, authority, login: null);
        var request = $"secret {token.Secret}\ncredential {credential}\n{Describe(allowed)}";
        var answer = new KeyValueLines(await connection.SendAsync("/v1/enroll", request, cancellationToken));
        var text = new MachineConfig(
            token.Url,
            answer["machine"] ?? "",
            answer["vault"] ?? "",
            answer["password"] ?? "",
            allowed
        ).Format();
        var config = MachineConfig.Parse(text, "The server's response");
        directory.Write(MachineDirectory.Config, text);
        return config;
    }

    /// <summary>Returns an earlier enrollment at the token's server, unless that server refuses its credential.</summary>
    public static async Task<MachineConfig?> FindWorkingAsync(
        MachineDirectory directory,
        FleetEnrollmentToken token,
        CancellationToken cancellationToken
    )
    {
        var config = directory.Has(MachineDirectory.Config) ? directory.ReadConfig() : null;
        if (config is null || config.Url != token.Url)
            return null;

        using var connection = directory.Connect(config);
        try
        {
            await connection.SendAsync($"{config.Vault}config", null, cancellationToken);
            return config;
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.Forbidden)
        {
            return null;
        }
    }

    /// <summary>Returns the body of a poll.</summary>
    public static string Describe(IEnumerable<string> allowed) =>
        $"hostname {Dns.GetHostName()}\nos linux\nclient holdfast\nversion {Version}\n"
        + IdLine("machine-id", "/etc/machine-id")
        + IdLine("hardware-id", "/sys/class/dmi/id/product_uuid")
        + string.Concat(allowed.Select(what => $"allow {what}\n"));

    // Hashed, because other programs derive keys from the machine ID.
    private static string IdLine(string key, string path)
    {
        try
        {
            return File.Exists(path) && File.ReadAllText(path).Trim() is { Length: >= 32 } id
                ? $"{key} {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"holdfast {id}")))}\n"
                : "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return ""; // The server compares only the IDs that it gets.
        }
    }
}
