using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Workers.Postgres;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database seed</c>: the released form of <see cref="MemberHelpers.Seed"/>.</summary>
internal static class DatabaseSeedCommand
{
    public static Verb Create()
    {
        var (access, engine, point) = (new VaultAccess(), new EngineOptions(), new TargetOptions());
        var name = new Argument<string>("NAME") { Description = "The database's name in the vault." };
        var target = new Option<string>("--target") { Description = "The empty data directory.", Required = true };
        var user = new Option<string>("--user")
        {
            Description = "The account that owns it and does all work in it.",
            Required = true,
        };
        var replace = new Option<bool>("--replace-source") { Description = "Continue the source's backups." };
        var from = Arguments.Text("--standby-from", "Restore a standby of a primary that has WAL from here on.", "LSN");
        var wait = new Option<bool>("--wait")
        {
            Description = "Wait for the WAL job to store WAL up to that position.",
        };
        var verb = new Verb(
            "seed",
            "Restore a member of a replicated role for the agent. Use 'database create --from-backup' instead.",
            "holdfast database seed orders --target /srv/orders --user postgres --vault /srv/vault"
        )
        {
            name,
            target,
            user,
            replace,
            from,
            wait,
        };
        verb.Hidden = true;
        return access
            .AddTo(point.AddTo(engine.AddProgramsTo(verb)))
            .Does(
                async (run, cancellationToken) =>
                {
                    var database = point.Read(run, run.Get(name)) with { ReplaceSource = run.Get(replace) };
                    var options = new MemberSeedOptions(
                        database,
                        run.Get(target),
                        run.Get(user),
                        engine.Programs(run),
                        run.Get(from),
                        run.Get(wait)
                    );
                    await using var vault = await access.OpenAsync(run, cancellationToken);
                    await new MemberSeeder(options, text => run.Report.WarnAll([text]), run.Surroundings.Time).RunAsync(
                        vault,
                        cancellationToken
                    );
                }
            );
    }
}
