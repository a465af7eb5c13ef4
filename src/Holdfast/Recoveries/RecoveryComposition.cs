using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Vault.Locks;
using Holdfast.Workers.Recoveries;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Recoveries;

/// <summary>Connects a recovery to the options and the output of its command.</summary>
internal static class RecoveryComposition
{
    public static RecoveryLocations Recoveries(this Invocation run) => new(() => run.Socket.RunDirectory, run.Variable);

    public static RecoveryContext ForRecovery(this Invocation run) =>
        new(run.Recoveries(), run.Surroundings.Time, run.Report.Warn, run.Report.Info);

    public static IRecoveryVault ForRecovery(this VaultAccess access, Invocation run) => new CommandVault(run, access);

    private sealed class CommandVault(Invocation run, VaultAccess access) : IRecoveryVault
    {
        public event Action<HoldfastException, TimeSpan> Waiting
        {
            add => access.Connection.Waiting += value;
            remove => access.Connection.Waiting -= value;
        }

        public LockPolicy Locking => access.Locking(run);

        public Task<OpenedVault> OpenAsync(bool waitsForDirectory, CancellationToken cancellationToken)
        {
            access.Connection.WaitsForDirectory = waitsForDirectory;
            return access.OpenAsync(run, cancellationToken);
        }
    }
}
