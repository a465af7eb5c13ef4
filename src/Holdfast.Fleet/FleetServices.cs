using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Trust;

namespace Holdfast.Fleet;

/// <summary>Loads the data directory and connects the services that work on it.</summary>
internal sealed class FleetServices : IDisposable
{
    public FleetServices(FleetServerOptions options, string[] secrets)
    {
        Options = options;
        Keys = new(options.DataDirectory, secrets, StartupWarnings);
        Authority = new(options, Secret);
        Machines = new(options.DataDirectory, options.Time, StartupWarnings);
        Jobs = new(options.DataDirectory, options.Time, StartupWarnings);
        Vaults = new(Secret, new(options.MaxBlobBytes), Path.Join(options.DataDirectory, "cache"), options.Time);
        Runs = new(Jobs, Vaults, options.Time);
        Enrollment = new(Machines, Vaults, Authority, Runs, options.Time);
    }

    public FleetServerOptions Options { get; }

    /// <summary>Gets the damage that did not prevent the start.</summary>
    public List<string> StartupWarnings { get; } = [];

    public MasterKeyStore Keys { get; }

    public FleetSecret Secret => Keys.Key;

    public FleetAuthority Authority { get; }

    public MachineRegistry Machines { get; }

    public JobCatalog Jobs { get; }

    public VaultOpener Vaults { get; }

    public RunService Runs { get; }

    public EnrollmentService Enrollment { get; }

    public void Dispose() => Enrollment.Dispose();
}
