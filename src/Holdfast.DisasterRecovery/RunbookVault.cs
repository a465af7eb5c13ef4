using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;

namespace Holdfast.DisasterRecovery;

/// <summary>How each kind of machine selects the vault in a runbook's commands. Pure.</summary>
/// <param name="Location">What a machine without registered vaults uses, such as the recovery media.</param>
/// <param name="NodeName">What the cluster's nodes use.</param>
/// <param name="ApplianceName">The name under which an appliance has the vault, or will have its copy.</param>
internal sealed record RunbookVault(string ClusterId, string Location, string NodeName, string ApplianceName)
{
    public string OnNode => Select(NodeName);

    public string OnAppliance => Select(ApplianceName);

    public string OnMedia => Select(Location) + (IsOnAppliance ? " --cacert server.crt" : "");

    /// <summary>Gets the sentence that says how the appliance gets the vault.</summary>
    public string ApplianceSetup =>
        IsOnAppliance
            ? $"If the appliance is lost too, create one from an off-site copy: `{InitFrom("COPY")}`"
            : $"Create an appliance with a copy of the vault: `{InitFrom(PlanText.Quote(Location))}`";

    /// <summary>Gets the lines that say what <see cref="OnMedia"/> needs.</summary>
    public IEnumerable<string> MediaSetup =>
        IsOnAppliance
            ?
            [
                $"Copy `server.crt` and `{ApplianceName}.login` from the appliance's `secrets` directory, and run",
                $"`export RESTIC_REST_USERNAME={ApplianceName} RESTIC_REST_PASSWORD=$(cat {ApplianceName}.login)`.",
            ]
            : ["Mount the vault's directory, or set the environment variables with the login for its server."];

    private bool IsOnAppliance { get; init; }

    /// <param name="name">The vault's registered name on this machine, if it was selected by that.</param>
    /// <param name="appliance">This machine, if it is an appliance.</param>
    public static RunbookVault Of(ClusterLayout cluster, string location, string? name, Appliance? appliance)
    {
        var last = Path.GetFileName(location.TrimEnd('/'));
        var url =
            appliance?.VaultOf(last) == location ? appliance.UrlOf(last)
            : name == Appliance.VaultName && location.StartsWith("rest:https:", StringComparison.Ordinal) ? location
            : null;
        return url is null
            ? new(cluster.Id, location, (appliance is null ? name : null) ?? location, cluster.Name)
            : new(cluster.Id, url, Appliance.VaultName, last) { IsOnAppliance = true };
    }

    private string Select(string vault) => $"--vault {PlanText.Quote(vault)} --cluster {ClusterId}";

    private string InitFrom(string source) =>
        $"holdfast appliance init {ApplianceName} --address ADDRESS --from {source}";
}
