using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Databases;
using Holdfast.Workers.Databases;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database backup</c></summary>
internal static class DatabaseBackupCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess { LogsToOutput = true };
        var engine = new EngineOptions();
        var name = new Argument<string>("NAME") { Description = "The database's name in the vault. Use the same name on every node." };
        var type = new Option<string>("--type") { Description = "full reads all files, differential those changed since the last full backup, incremental those changed since the last backup. The first backup after a server start is full. Each can be restored on its own.", HelpName = "TYPE", DefaultValueFactory = _ => "incremental" };
        var clone = Arguments.Text("--clone-directory",
            "Where MySQL writes its temporary clone. The default is secure_file_priv, or else /var/tmp.", "DIRECTORY");
        type.AcceptOnlyFromAmong("full", "differential", "incremental");
        return access.AddTo(engine.AddTo(new Verb("backup", "Take a base backup of a running database server.",
            "holdfast database backup orders --data /var/lib/postgresql/15/main --vault /srv/vault --password-file /etc/vault.password",
            "holdfast database backup orders --data /var/lib/postgresql/15/main --type full --vault rest:https://backup.example:8000/office/",
            "holdfast database backup shop --engine mariadb --data /var/lib/mysql --vault /srv/vault") { name, type, clone }))
            .Does(async (run, cancellationToken) =>
            {
                var server = engine.Running(run, run.Get(name), cloneDirectory: run.Get(clone));
                await using var vault = await access.OpenAsync(run, cancellationToken);
                var wanted = run.Get(type) switch { "full" => DatabaseBackupType.Full, "differential" => DatabaseBackupType.Differential, _ => DatabaseBackupType.Incremental };
                var (backup, display) = (new DatabaseBackup(vault.Repository, run.Surroundings.Time), new RunDisplay(run));
                var result = await display.WhileAsync(
                    () => backup.RunAsync(server, wanted, issue => { if (issue.IsLoss) display.Line(() => run.Report.Warn($"{issue.Path}: {issue.Message}")); }, cancellationToken), () => backup.Progress);
                run.Report.WarnAll(DatabaseTexts.Warnings(result));
                run.Report.Result(DatabaseTexts.Info(result), DatabasesJson.Default.DatabaseBackupInfo, saved => run.Report.Info(
                    $"Saved '{saved.Database}' as snapshot {saved.Snapshot[..8]} ({saved.Type}): {SizeText.Format(saved.Bytes)}, {SizeText.Format(saved.ReadBytes)} read, {SizeText.Format(saved.AddedBytes)} added."));
            });
    }
}
