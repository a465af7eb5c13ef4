using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Locks;
using Holdfast.Workers.Databases;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database log</c></summary>
internal static class DatabaseLogCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess { LogsToOutput = true };
        var engine = new EngineOptions();
        var name = new Argument<string>("NAME") { Description = "The database's name in the vault." };
        var spool = new Option<string>("--spool") { Description = "The directory that 'holdfast database archive' writes to.", HelpName = "DIRECTORY", Required = true };
        return access.AddTo(engine.AddProgramsTo(new Verb("log",
            "Move archived WAL from the spool into the vault. The server does not need to be running.",
            "holdfast database log orders --spool /var/lib/postgresql/15/spool "
            + "--vault /srv/vault --password-file /etc/vault.password") { name, spool }))
            .Does(async (run, cancellationToken) =>
            {
                access.Locking(run).RequireEnabled();
                await using var vault = await access.OpenAsync(run, cancellationToken);
                var source = new WalSpool(run.Get(spool));
                source.RequireExists();
                var (repository, time) = (vault.Repository, run.Surroundings.Time);
                await using var held = await VaultLock.ShareAsync(repository, time, cancellationToken);
                var backup = new PostgresLogBackup(repository, held, time) { Programs = engine.Programs(run) };
                var (result, _, warning) = await backup.RunAsync(run.Get(name), source, cancellationToken);
                if (warning is not null) run.Report.WarnAll([warning]);
                if (result is not null) run.Report.WarnAll(DatabaseTexts.Warnings(result));
                if (result is null) run.Report.Info("The spool has no new WAL.");
                else run.Report.Result(DatabaseTexts.Info(result), DatabasesJson.Default.DatabaseBackupInfo, saved => run.Report.Info($"Saved the WAL of '{saved.Database}' as snapshot {saved.Snapshot[..8]}: {saved.Position}."));
                if (result?.Gap is { } gap) throw WalGaps.Error(gap);
            });
    }
}
