using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>A job's declaration, parsed once.</summary>
internal sealed class Job
{
    public Job(RoleSpec role)
    {
        Role = role;
        Resource = PolicyJobKeys.JobOf(role)!;
        Options = (VaultJob)JobKinds.OptionsOf(Name, Resource)!;
    }

    public RoleSpec Role { get; }

    public ResourceSpec Resource { get; }

    public VaultJob Options { get; }

    public string Name => Role.Name.Value;

    public string? Policy => PolicyJobKeys.PolicyIdOf(Resource.Properties);

    public string? Item => Resource.Text(PolicyJobKeys.Item);

    public string Location => Options.Vault.Location;

    public bool IsEnabled => Role.Desired == DesiredState.Online;

    public bool IsLog => Options is DatabaseJob { Settings.Type: "log" };

    public bool IsCopy => Options is CopyJob;

    public bool IsBackup => Options is BackupJob or DatabaseJob && !IsLog;
}
