using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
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
        var spool = Arguments.Text(
            "--spool",
            "The directory that 'holdfast database archive' writes to. Required for PostgreSQL.",
            "DIRECTORY"
        );
        var verb = new Verb(
            "log",
            "Save new WAL or binary log in the vault. The server does not need to be running.",
            "holdfast database log orders --spool /var/lib/postgresql/15/spool "
                + "--vault /srv/vault --password-file /etc/vault.password",
            "holdfast database log shop --engine mariadb --data /var/lib/mysql --vault /srv/vault"
        )
        {
            name,
            spool,
        };
        verb.Validators.Add(result =>
        {
            if (result.GetResult(spool) is null && engine.UsesSpool(result))
                result.AddError("Option '--spool' is required.");
        });
        return access.AddTo(engine.AddTo(verb)).Does(RunAsync);

        async Task RunAsync(Invocation run, CancellationToken cancellationToken)
        {
            var (server, log) = (engine.Running(run, run.Get(name), run.Get(spool)), engine.Capabilities(run).LogName);
            access.Locking(run).RequireEnabled();
            await using var vault = await access.OpenAsync(run, cancellationToken);
            await using var held = await VaultLock.ShareAsync(
                vault.Repository,
                run.Surroundings.Time,
                cancellationToken
            );
            var saved = await server.SaveLogAsync(vault.Repository, held, null, cancellationToken);
            run.Report.WarnAll(saved.Warnings);
            if (saved.Stored is not { } result)
            {
                run.Report.Info($"The {(run.Has(spool) ? "spool" : "server")} has no new {log}.");
                return;
            }

            run.Report.WarnAll(DatabaseTexts.Warnings(result));
            run.Report.Result(DatabaseTexts.Info(result), DatabasesJson.Default.DatabaseBackupInfo, saved =>
                run.Report.Info(
                    $"Saved the {log} of '{saved.Database}' as snapshot {saved.Snapshot[..8]}: {saved.Position}."
                )
            );
            if (result.Gap is { } gap)
                throw result.Saved.LogRules!.GapError(gap);
        }
    }
}
