using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.InstantRestores;
using Holdfast.Cli.Output;
using Holdfast.Cli.Roles.InstantRestores;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Databases;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database restore</c></summary>
internal static class DatabaseRestoreCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess();
        var engine = new EngineOptions();
        var point = new TargetOptions { HasReplay = true };
        var (instant, role) = (new InstantRestoreOptions(), new RoleOptions());
        var name = new Argument<string>("NAME") { Description = "The database's name in the vault." };
        var target = new Option<string>("--target") { Description = "The new data directory. It must be empty or not exist.", HelpName = "DIRECTORY", Required = true };
        var replace = new Option<bool>("--replace-source") { Description = "The restored server replaces the source and continues its backups. Without this option it is an isolated copy that does not archive WAL." };
        var pause = new Option<bool>("--pause") { Description = "Pause recovery at the target. Resume with: select pg_wal_replay_resume()" };
        var onDemand = new Option<bool>("--on-demand") { Description = "Fetch WAL from the vault during recovery instead of storing it in the data directory." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would be restored and write nothing." };
        var tablespaces = Arguments.Repeated("--tablespace", "Relocate a tablespace: OID=DIRECTORY or OLD=NEW. The default is TARGET.tablespaces/OID.", "FROM=DIRECTORY");
        return access.AddTo(role.AddTo(instant.AddTo(point.AddTo(engine.AddProgramsTo(new Verb("restore", "Restore a data directory for point-in-time recovery and print the command that starts it.",
            "holdfast database restore orders --target /srv/restored --vault /srv/vault --password-file /etc/vault.password",
            "holdfast database restore orders --target /srv/restored --target-time '2026-11-21 13:05:00' --vault /srv/vault",
            "holdfast database restore orders --target /srv/restored --tablespace /fast/orders=/srv/fast --immediate --vault /srv/vault",
            "holdfast database restore orders --target /srv/restored --instant --vault /srv/vault",
            "holdfast database restore orders --target /srv/orders/postgres --instant --role orders --disk /dev/sdb --address 10.0.0.50/24") { name, target, replace, pause, onDemand, tablespaces, dryRun })))))
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var wanted = point.Target(run);
                if (run.Get(onDemand) && point.Until(run) is not null) throw new UsageException("on-demand", "--on-demand cannot be combined with --until-snapshot.", "Omit --on-demand.");
                var fetching = run.Get(onDemand) ? FetchOptions(run, await access.SelectAsync(run, cancellationToken)) : null;
                if (run.Get(replace) && !run.Get(dryRun)) access.Locking(run).RequireEnabled(); // It reserves a timeline in the vault.
                var mapping = run.Get(tablespaces).Select(Pair).ToDictionary(pair => pair.From, pair => pair.To, StringComparer.Ordinal);
                var inRole = role.IsSet(run);
                if (instant.IsChosen(run) && !run.Get(dryRun))
                {
                    var restore = new InstantDatabaseRestore(run, access, instant, point, RequestAsync)
                    {
                        Name = run.Get(name), Target = run.Get(target), Tablespaces = mapping, Programs = engine.Programs(run), Flags = [.. new[] { replace, pause, onDemand }.Where(run.Get).Select(flag => flag.Name)],
                    };
                    if (!inRole) return await restore.RunAsync(cancellationToken);
                    await role.DeclareAsync(run, await restore.PlanForRoleAsync(cancellationToken), cancellationToken);
                    return (int)ExitCode.Ok;
                }

                await using var vault = await access.OpenAsync(run, cancellationToken);
                var (request, unreadable) =
                    await RequestAsync(await vault.ReadableAsync(cancellationToken), cancellationToken);
                var restored = await engine.Of(run, request.Chain[0].Facts).RestoreAsync(request, cancellationToken);
                run.Report.WarnAll(restored.Warnings);
                if (request.DryRun) run.Report.WarnAll(RestoreTargetCheck.OfWhole(restored.Folder, restored.Bytes));
                run.Report.Result(DatabaseTexts.Info(run.Get(name), request, restored, unreadable), DatabasesJson.Default.DatabaseRestoreInfo,
                    done => Draw(run.Report, done, run.Surroundings.Environment(CommandJob.AttemptVariable) is not null));
                var written = request.DryRun ? null : restored.Folder;
                if (SnapshotDefects.RepairFailure(restored.Base.Snapshot, written) is { } failure) throw failure;
                return (int)ExitCode.Ok;

                async Task<(DatabaseRestoreRequest, IReadOnlyList<string>)> RequestAsync(VaultRepository repository, CancellationToken token)
                {
                    var (chain, skipped) = await point.ChainAsync(run, repository, run.Get(name), token);
                    return (new()
                    {
                        Vault = repository, Chain = chain, Folder = run.Get(target), Target = wanted, Base = point.Base(run), Pause = run.Get(pause), DryRun = run.Get(dryRun), ReplaceSource = run.Get(replace),
                        Tablespaces = mapping,
                        FetchCommand = fetching is null ? null : $"{Quote(Environment.ProcessPath ?? "holdfast")} database fetch {Quote(chain[0].Facts.Name)} %f \"%p\" --id {chain[0].Facts.Id} {fetching}",
                    }, skipped);
                }
            });
    }

    private static void Draw(Report report, DatabaseRestoreInfo done, bool isJob)
    {
        var logs = $", {DatabaseTexts.LogFiles(done.Engine, done.Logs)}";
        var wal = done.Timeline is { } timeline ? $", timeline {timeline}{logs}" : done.Logs > 0 ? logs : "";
        report.Line($"{(done.DryRun ? "Would restore" : "Restored")} '{done.Database}' to {done.Folder}: base {done.Base[..8]}{wal}, {SizeText.Format(done.Bytes)}.");
        foreach (var note in done.Notes) report.Line(note);
        if (done.DryRun)
        {
            report.Line("Nothing was written.");
            return;
        }

        if (done.StartCommand is not null) report.Line($"Start the server:\n  {done.StartCommand}");
        if (done.ConnectCommand is { } connect) report.Line($"Connect to it:\n  {connect}");
        if (!isJob) return;

        // The last two lines become the result of the job run.
        report.Line($"Restored '{done.Database}' as {(done.ReplacesSource ? "the source's replacement" : "an isolated copy")}, "
            + $"with {Phrases.Count(done.Warnings.Count, "warning", "warnings")}. The job's log has the start command.");
        report.Line(done.Warnings is [var first, ..] ? report.Name(first) : $"The data directory is {done.Folder}.");
    }

    private static (string From, string To) Pair(string text) => text.LastIndexOf('=') is > 0 and var at && at < text.Length - 1 ? (text[..at], text[(at + 1)..])
        : throw new UsageException("tablespace", $"--tablespace '{text}' needs a source and a destination.", "Write FROM=DIRECTORY.");

    /// <summary>What the server will run: this program, with what it needs to open the vault. The password's file is named, never the password.</summary>
    /// <summary>The options by which the server reaches the vault. They stand in its settings, and in the list of processes while it fetches: no password may be in them.</summary>
    private static string FetchOptions(Invocation run, SelectedVault vault)
    {
        var url = vault.Location;
        if (VaultUrl.Parse(url) is VaultUrl.Rest { Password: not null })
        {
            throw new UsageException("password-in-url", "--on-demand would write the vault server's password into the settings of the database.", "Remove it from --vault, and set RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD here and in the server's environment.");
        }

        var file = vault.Password?.Reference is { } reference && !SealedPassword.IsReference(reference) ? reference
            : throw new UsageException("password-missing", "--on-demand needs the password in a file that the server can read.", "Set it with --password-file.");
        if (vault.Login?.ToVariables(url) is { } variables)
            run.Report.Warn($"The restored server does not get the vault's saved login. Set {string.Join(", ", variables.Select(variable => variable.Split('=')[0]))} in its environment.");
        return $"--vault {Quote(url.Contains(':', StringComparison.Ordinal) ? url : Path.GetFullPath(url))} --password-file {Quote(file)}";
    }

    private static string Quote(string text) => RecoverySettings.Quote(text);
}
