using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Restores;
using Holdfast.Workers.Databases;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database dump</c></summary>
internal static class DatabaseDumpCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess();
        var engine = new EngineOptions();
        var point = new TargetOptions { HasReplay = true };
        var name = new Argument<string>("NAME") { Description = "The server's name in the vault." };
        var database = new Argument<string>("DATABASE") { Description = "The database to dump." };
        var tables = Arguments.List("--table", "Dump only this table. PostgreSQL also accepts patterns.", "TABLE");
        var output = new Option<string>("--output") { Description = "The file to write.", HelpName = "FILE", Required = true };
        var custom = new Option<bool>("--custom") { Description = "Write pg_dump's custom format for pg_restore instead of SQL text." };
        var scratch = ScratchOption();
        var dryRun = new Option<bool>("--dry-run") { Description = "Show which backups would be used and write nothing." };
        return access.AddTo(point.AddTo(engine.AddProgramsTo(new Verb("dump", "Dump a database or tables from a backup, using an isolated temporary server.",
            "holdfast database dump orders shop --output shop.sql --vault /srv/vault --password-file /etc/vault.password",
            "holdfast database dump orders shop --table customers --target-time '2026-11-21 13:05:00' --output customers.sql --vault /srv/vault") { name, database, tables, output, custom, scratch, dryRun })))
            .Does(async (run, cancellationToken) =>
            {
                var wanted = point.Target(run);
                await using var vault = await access.OpenAsync(run, cancellationToken);
                var repository = await vault.ReadableAsync(cancellationToken);
                var (chain, unreadable) = await point.ChainAsync(run, repository, run.Get(name), cancellationToken);
                var file = Path.GetFullPath(run.Get(output));
                var restored = await new DatabaseRehearsal(engine.Of(run, chain[0].Facts), repository, run.Surroundings.Time).DumpAsync(chain, wanted, point.Base(run),
                    new(run.Get(database), file) { Tables = run.Get(tables), AsText = !run.Get(custom), DryRun = run.Get(dryRun) }, run.Get(scratch), cancellationToken);
                var info = DatabaseTexts.Info(run.Get(database), file, run.Get(dryRun), restored, unreadable);
                run.Report.WarnAll(restored.Warnings);
                run.Report.Result(info, DatabasesJson.Default.DatabaseDumpInfo, done => run.Report.Line(done.DryRun
                    ? $"Would dump '{done.Database}' to {done.File} from base {done.Base[..8]} and {Phrases.Count(done.Logs, "file", "files")} of {EngineCapabilities.LogNameOf(done.Engine)}, using {SizeText.Format(done.Bytes)} of scratch space. Nothing was written."
                    : $"Dumped '{done.Database}' to {done.File}: {SizeText.Format(done.Bytes)}."));
                var written = info.DryRun ? null : file;
                if (SnapshotDefects.RepairFailure(restored.Base.Snapshot, written) is { } failure) throw failure;
            });
    }

    /// <summary>Where a copy is laid down for a while.</summary>
    public static Option<string> ScratchOption() => new("--scratch") { Description = "A directory with space for a copy of the whole server.", HelpName = "DIRECTORY", DefaultValueFactory = _ => DatabaseEngines.DefaultScratch };
}
