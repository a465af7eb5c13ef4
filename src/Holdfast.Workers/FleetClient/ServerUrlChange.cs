using Holdfast.Contracts.Fleet;

namespace Holdfast.Workers.FleetClient;

/// <summary>Points an enrolled machine to another URL of its fleet server.</summary>
internal static class ServerUrlChange
{
    /// <summary>Saves the URL once the server there has the machine's CA and accepts its credential.</summary>
    /// <exception cref="HoldfastException"><c>fleet.url-invalid</c>, or an error of the connection.</exception>
    public static async Task<MachineConfig> ApplyAsync(
        MachineDirectory directory,
        string url,
        CancellationToken cancellationToken
    )
    {
        if (FleetServerLink.ProblemOf("url", url) is { } problem)
            throw new HoldfastException(ErrorKind.Invalid, "fleet.url-invalid", problem, "Nothing was changed.");
        var before = directory.ReadConfig();
        var config = before with { Url = new Uri(url).GetLeftPart(UriPartial.Authority) };
        try
        {
            using var connection = directory.Connect(config);
            await connection.SendAsync($"{config.Vault}config", null, cancellationToken);
        }
        catch (HoldfastException error)
        {
            var hint =
                $"This machine still uses {before.Url}. 'holdfast fleet list --json' on a node has the server's URL.";
            throw new HoldfastException(error.Kind, error.Code, error.Message, hint, error);
        }

        // The administrator's comments stay.
        var lines = directory
            .Read(MachineDirectory.Config)
            .Split('\n')
            .Select(line => line.TrimStart().Split(' ', '\t')[0] == "url" ? $"url {config.Url}" : line);
        directory.Write(MachineDirectory.Config, string.Join('\n', lines));
        return config;
    }
}
