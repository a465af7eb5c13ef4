using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Locks;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault unlock</c></summary>
internal static class UnlockCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess { LogsToOutput = true };
        var all = new Option<bool>("--remove-all") { Description = "Also remove active and unreadable locks. Operations that hold them will fail. Pins are kept." };
        return access.AddTo(new Verb("unlock", "Remove stale locks.", "holdfast vault unlock --vault /srv/vault") { all })
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                await using var vault = await access.OpenAsync(run, cancellationToken);
                if (run.IsDryRun)
                {
                    var locks = await VaultLock.FindRemovableAsync(vault.Repository, run.Get(all), run.Surroundings.Time, cancellationToken).ToListAsync(cancellationToken);
                    DryRun.Show(run, locks.Select(one => $"Would remove lock {one.Name[..8]}: {one.Holder ?? "unreadable"}.").DefaultIfEmpty("No lock would be removed."));
                    return;
                }

                var removed = await VaultLock.UnlockAsync(vault.Repository, run.Get(all), run.Surroundings.Time, cancellationToken);
                run.Report.Result(new UnlockLine(removed), KeepingJson.Default.UnlockLine, _ => run.Report.Info($"{Phrases.Count(removed, "lock was", "locks were")} removed."));
                if ((await VaultLock.FindUnreadableAsync(vault.Repository, cancellationToken)).ToList() is [_, ..] kept)
                {
                    throw new HoldfastException(ErrorKind.Conflict, "vault.locked",
                        $"{string.Join(", ", kept)} cannot be read and was kept.",
                        "When nothing is using the vault, add --remove-all.");
                }
            });
    }
}
