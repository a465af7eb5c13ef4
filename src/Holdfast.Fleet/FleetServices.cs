using System.Collections.Concurrent;
using Holdfast.Fleet.Clones;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;
using Holdfast.Fleet.Recovery;
using Holdfast.Fleet.Trust;
using Holdfast.Hosting;

namespace Holdfast.Fleet;

/// <summary>Loads the data directory and connects the services that work on it.</summary>
internal sealed class FleetServices : IDisposable
{
    public FleetServices(FleetServerOptions options, string[] secrets)
    {
        Options = options;
        Recovery = new(options.DataDirectory);
        Recovery.RequireRestored();
        ClockGaps = new(options.DataDirectory, options.Time);
        Keys = new(options.DataDirectory, secrets, StartupWarnings);
        Authority = new(options, Secret, StartupWarnings);
        Machines = new(options.DataDirectory, options.Time, StartupWarnings);
        Jobs = new(options.DataDirectory, options.Time, StartupWarnings);
        Vaults = new(Secret, new(options.MaxBlobBytes), Path.Join(options.DataDirectory, "cache"), options.Time);
        Runs = new(Jobs, Vaults, options.Time);
        Activities = new(Jobs, Runs, options.Time);
        Clones = new(options, Runs);
        Tokens = new(options.DataDirectory, options.Time, StartupWarnings);
        Enrollment = new(Machines, Tokens, Vaults, Authority, Runs, options.Time);
    }

    public FleetServerOptions Options { get; }

    /// <summary>Gets the damage that did not prevent the start.</summary>
    public List<string> StartupWarnings { get; } = [];

    /// <summary>Gets or sets where machines reach the server. It is known once the server listens.</summary>
    public string Url { get; set; } = "";

    public RecoveryState Recovery { get; }

    /// <summary>Gets the last copy of the server's records to each off-site location since the start.</summary>
    public ConcurrentDictionary<string, RecordsCopyState> RecordsCopies { get; } = [];

    public ClockGapTracker ClockGaps { get; }

    public MasterKeyStore Keys { get; }

    public FleetSecret Secret => Keys.Key;

    public FleetAuthority Authority { get; }

    public MachineRegistry Machines { get; }

    public JobCatalog Jobs { get; }

    public VaultOpener Vaults { get; }

    public RunService Runs { get; }

    public ActivityService Activities { get; }

    public CloneGuard Clones { get; }

    public MultiUseTokenStore Tokens { get; }

    public EnrollmentService Enrollment { get; }

    public void Dispose() => Enrollment.Dispose();
}
