using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Trust;

namespace Holdfast.Fleet;

/// <summary>Loads the data directory and connects the services that work on it.</summary>
internal sealed class FleetServices : IDisposable
{
    public FleetServices(FleetServerOptions options, FleetSecret secret)
    {
        (Options, Secret) = (options, secret);
        Authority = new(options, secret);
        Machines = new(options.DataDirectory);
        Jobs = new(options.DataDirectory, options.Time);
        Vaults = new(secret, options.Time);
        Runs = new(Jobs, Vaults, options.Time);
        Enrollment = new(Machines, Vaults, Authority, Runs, options.Time);
    }

    public FleetServerOptions Options { get; }

    public FleetSecret Secret { get; }

    public FleetAuthority Authority { get; }

    public MachineRegistry Machines { get; }

    public JobCatalog Jobs { get; }

    public VaultOpener Vaults { get; }

    public RunService Runs { get; }

    public EnrollmentService Enrollment { get; }

    public void Dispose() => Enrollment.Dispose();
}
