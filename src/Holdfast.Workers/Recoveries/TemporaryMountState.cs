using System.Security.Cryptography;
using System.Text;
using Holdfast.Blocks.State;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Recoveries;

/// <summary>The state of a mount without <c>--state</c>. The next mount there removes a killed one's.</summary>
internal sealed class TemporaryMountState(RecoveryContext context, string mountPoint)
{
    private readonly string _parent = context.Locations.DefaultStateParent;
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
                context.Warn($"{error.Message} Remove an earlier mount's pin with: holdfast recovery discard {path}");
            }
        }
    }
}
