using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Protection.Backups;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast recover protect</c></summary>
internal static class ProtectCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess();
        var verb = new Verb(
            "protect",
            "Store this cluster's manifest in a vault. It holds the configuration, keys and volume map, so without a recovery key the vault's password gives root access to the cluster.",
            "holdfast recover protect --vault /srv/vault --password-file /etc/holdfast/vault.password"
        );
        return access
            .AddTo(verb)
            .Does(
                async (run, stop) =>
                {
                    await using var locked = await LockedVault.OpenAsync(run, access, exclusive: false, stop);
                    var vault = locked.Repository;
                    var snapshots = await LockedVault.SnapshotsAsync(run, vault, stop);
                    await vault.LoadIndexAsync(stop);
                    var backup = new ManifestBackup(run.Agent, vault, run.Surroundings.Time, run.Report.Warn);
                    var snapshot = await backup.RunAsync(snapshots, host: null, stop);
                    var saved = await new SnapshotRecorder().WriteAsync(vault, locked.Lock, snapshot, stop);
                    run.Report.Result(
                        new ManifestSaved(saved.Id, saved.Facts.RecoveryKey),
                        DisasterDocumentJson.Default.ManifestSaved,
                        _ =>
                            run.Report.Info(
                                $"The cluster manifest is saved as snapshot {saved.ShortId}. "
                                    + (
                                        saved.Facts.RecoveryKey is { } key
                                            ? $"It is sealed to recovery key {key}."
                                            : "The vault's password gives root access to the cluster; see 'holdfast recover key'."
                                    )
                            )
                    );
                }
            );
    }
}
