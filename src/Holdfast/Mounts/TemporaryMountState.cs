using System.Security.Cryptography;
using System.Text;
using Holdfast.Blocks.State;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Recoveries;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Cli.Mounts;

/// <summary>The state of a mount without <c>--state</c>. The next mount there removes a killed one's.</summary>
internal sealed class TemporaryMountState(Invocation run, string mountPoint)
{
    private readonly string _parent = RecoveryLocations.DefaultStateParent(run);
    private readonly string _prefix =
        $"mount-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(mountPoint)))[..12]}-";

    public string NewPath() => Path.Join(_parent, _prefix + RandomNumberGenerator.GetHexString(8, lowercase: true));

    public async Task DiscardAbandonedAsync(VaultRepository vault, CancellationToken cancellationToken)
    {
        foreach (var path in Directory.GetDirectories(_parent, _prefix + "*").Where(StateDirectory.Exists))
        {
            try
            {
                using var state = StateDirectory.Open(path);
                if (state.Record is not { } record || record.Vault != vault.Backend.Location)
                    continue;
                await SnapshotPins.RemoveAsync(vault, record.Id, cancellationToken);
                state.Delete();
                Directory.Delete(path);
            }
            catch (HoldfastException error) when (error.Code == "recovery.running")
            {
                // This mount's own, or one in another mount namespace.
            }
            catch (Exception error) when (error is HoldfastException or IOException)
            {
                run.Report.Warn(
                    $"{error.Message} Remove an earlier mount's pin with: holdfast recovery discard {path}"
                );
            }
        }
    }
}
