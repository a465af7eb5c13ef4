using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Databases;
using Holdfast.Workers.Databases;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database prove</c></summary>
internal static class DatabaseProveCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess();
        var engine = new EngineOptions();
        var point = new TargetOptions { HasReplay = true };
        var name = new Argument<string>("NAME") { Description = "The database's name in the vault." };
        var scratch = DatabaseDumpCommand.ScratchOption();
        var verb = access.AddTo(point.AddTo(engine.AddProgramsTo(new Verb("prove", "Verify a backup: restore it to a temporary server and check its tables and indexes. Exits with 4 if verification fails.",
            "holdfast database prove orders --vault /srv/vault --password-file /etc/vault.password", "holdfast database prove orders --scratch /srv/scratch --json --vault /srv/vault") { name, scratch })))
            .Does(async (run, cancellationToken) =>
            {
                var wanted = point.Target(run);
                await using var vault = await access.OpenAsync(run, cancellationToken);
                var repository = await vault.LockedAsync(cancellationToken);
                var (chain, unreadable) =
                    await point.ChainAsync(run, repository, run.Get(name), cancellationToken, isTest: true);
                var proof = await new DatabaseRehearsal(engine.Of(run, chain[0].Facts), repository, run.Surroundings.Time).ProveAsync(chain, wanted, point.Base(run), run.Get(scratch), cancellationToken);
                if (wanted is RecoveryTarget.End) proof = proof.WithUnreadable(unreadable);

                // A mistyped target or base says nothing about the backup, and neither does a replay that was changed.
                if (wanted is RecoveryTarget.End { Replay.IsEmpty: true }
                    && (proof.Base != "" || point.Base(run) is null))
                {
                    var tested = chain.FirstOrDefault(entry => entry.Snapshot.LastingId == proof.Base)
                        ?? chain.LastOrDefault(entry => entry.IsBase) ?? chain[0];
                    var verification = new ManualVerification(repository, run.Report.Warn, run.Surroundings.Time);
                    await verification.RecordAsync(tested.Snapshot, proof.IsProven, cancellationToken);
                }

                run.Report.WarnAll(proof.Warnings);
                run.Report.Result(proof, DatabasesJson.Default.DatabaseProof, done => Draw(run, done));
                return (int)(proof.IsProven ? ExitCode.Ok : ExitCode.Conflict);
            });
        verb.Aliases.Add("verify");
        return verb;
    }

    private static void Draw(Invocation run, DatabaseProof proof)
    {
        if (proof.Failure is { } failure)
        {
            run.Report.Line($"'{proof.Name}' could not be restored: {failure}");
            return;
        }

        foreach (var check in proof.Checks) run.Report.Line($"{check.Status,-7}  {check.What}: {check.Finding}");
        run.Report.Line($"'{proof.Name}' {(proof.IsProven ? "can be restored" : "failed verification")} (checks: {DatabaseTexts.Summary(proof.Checks)}): base {proof.Base[..8]}, {DatabaseTexts.LogFiles(proof.Engine, proof.Logs)}, up to {proof.ReachedPoint}; restore {proof.RestoreTook.TotalSeconds:0.0} s, recovery {proof.RecoveryTook.TotalSeconds:0.0} s, checks {proof.ChecksTook.TotalSeconds:0.0} s.");
    }
}
