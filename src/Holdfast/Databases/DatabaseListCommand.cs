using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Databases;
using Holdfast.Workers.Databases;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database list</c></summary>
internal static class DatabaseListCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess();
        var name = new Argument<string?>("NAME") { Description = "Only this database.", Arity = ArgumentArity.ZeroOrOne };
        return access.AddTo(new Verb("list", "List base backups and log backups.", "holdfast database list --vault /srv/vault", "holdfast database list orders --json --vault /srv/vault") { name })
            .Does(async (run, cancellationToken) =>
            {
                await using var vault = await access.OpenAsync(run, cancellationToken);
                var all = DatabaseCatalog.Of(await LockedVault.SnapshotsAsync(run, vault.Repository, cancellationToken));
                var shown = DatabaseTexts.List([.. all.Where(entry => run.Get(name) is null || entry.Facts.Name == run.Get(name))]);
                run.Report.WarnAll([.. shown.SelectMany(backup => backup.Warnings ?? [])]);
                run.Report.Result(shown, DatabasesJson.Default.DatabaseBackupInfoArray, backups =>
                {
                    var table = new TextTable("SNAPSHOT", "TIME", "DATABASE", "TYPE", "CONSISTENCY", "SIZE", "POSITION");
                    foreach (var each in backups) table.Row(each.Snapshot[..8], Phrases.Instant(each.Time), each.Database, each.Type, Phrases.OrNothing(each.Consistency), SizeText.Format(each.Bytes), each.Position);
                    table.Write(run.Report.Out, run.Report.Palette, run.Report.Width);
                });
            });
    }
}
