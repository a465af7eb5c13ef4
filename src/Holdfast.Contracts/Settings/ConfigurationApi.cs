using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Settings;

/// <summary>The operations on everything that administrators declared.</summary>
public static class ConfigurationApi
{
    private static readonly ApiGroup Group = new(ApiArea.Settings, ApiServers.Rest);

    public static Contract<ConfigurationExport> Export =>
        new(Group, "/configuration", "Exports the configuration as YAML, with references instead of secrets.", Reveals)
        {
            Areas = ApiArea.Unlimited(ApiArea.Settings),
            Query = [("unmasked", "Set to true to keep passwords that are written out in commands and variables.")],
            AnswerLimit = TimeSpan.FromMinutes(5),
        };

    // It has no acts of its own: it calls the operation of each change, which can wait for approval. Its own body
    // holds secrets, and must never be stored.
    public static Contract<ConfigurationRequest, ApplyResponse> Apply =>
        new(
            Group,
            "POST /configuration",
            Configures | Executes,
            [],
            "Applies configuration files of any kind. Each change needs the approval that its own operation needs."
        )
        {
            Areas = ApiArea.Unlimited(ApiArea.Settings),
            Query = [PolicyApi.DryRun],
            HidesBody = true,
            AnswerLimit = TimeSpan.FromMinutes(10),
        };
}
