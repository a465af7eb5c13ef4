using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Cli.Databases;

/// <summary>The hidden commands that the jobs of a rewind or a rebuild run on a database's node.</summary>
internal static class RecoveryStepCommands
{
    public static Verb Swap()
    {
        var data = new Argument<string>("DIRECTORY") { Description = "The data directory." };
        var replacement = new Argument<string>("REPLACEMENT") { Description = "The directory that takes its place." };
        var aside = new Argument<string>("ASIDE") { Description = "Where the present directory is kept." };
        var undo = new Option<bool>("--undo") { Description = "Move both back, if they were swapped." };
        const string Help = "Replace a data directory (internal; started by a recovery).";
        const string Example = "holdfast database swap /srv/data /srv/data.new /srv/data.old";
        var verb = new Verb("swap", Help, Example) { data, replacement, aside, undo };
        verb.Hidden = true;
        return verb.Does(
            async (run, stop) =>
            {
                var (from, to) = (run.Get(replacement), run.Get(aside));
                if (run.Get(undo))
                    (from, to) = (to, from);
                if (await DataDirectorySwap.RunAsync(run.Get(data), from, to, stop))
                    run.Report.Line($"Moved {run.Get(data)} to {to}, and {from} into its place.");
                else if (run.Get(undo) || Directory.Exists(to))
                    run.Report.Line("The directories are already in their places.");
                else
                    throw new HoldfastException(
                        ErrorKind.NotFound,
                        "database.swap-refused",
                        $"'{from}' does not exist, so '{run.Get(data)}' was not replaced.",
                        "Cancel the recovery and start it again."
                    );
            }
        );
    }

    public static Verb AwaitStart()
    {
        var data = new Argument<string>("DIRECTORY") { Description = "The restored data directory." };
        var timeline = new Option<uint?>("--timeline")
        {
            Description = "The timeline that it must start.",
            HelpName = "N",
        };
        var after = new Option<ulong>("--after")
        {
            Description = "The WAL position that it must replay.",
            HelpName = "N",
        };
        var by = new Option<ulong?>("--by")
        {
            Description = "The WAL position that it must not replay.",
            HelpName = "N",
        };
        var optional = new Option<bool>("--may-stay-stopped") { Description = "Only warn if no server starts." };
        const string Help = "Wait for a restored server and check its point (internal; started by a recovery).";
        var verb = new Verb("await-start", Help, "holdfast database await-start /srv/data")
        {
            data,
            timeline,
            after,
            by,
            optional,
        };
        verb.Hidden = true;
        return verb.Does(
            async (run, stop) =>
            {
                var directory = run.Get(data);
                if (!await RunningServer.AwaitReadyAsync(directory, run.Surroundings.Time, stop))
                {
                    var finding = $"No server runs on '{directory}', so its point is not checked.";
                    if (!run.Get(optional))
                        throw new HoldfastException(
                            ErrorKind.Conflict,
                            "database.recovery-failed",
                            finding,
                            "Read the role's log."
                        );
                    run.Report.Warn(finding);
                }
                else if (run.Get(timeline) is { } number)
                {
                    var promotion = new Promotion(
                        number,
                        new(run.Get(after)),
                        run.Get(by) is { } end ? new Lsn(end) : null
                    );
                    var fork = promotion.Require(RunningServer.ReadHistory(directory, number));
                    run.Report.Line($"The server started timeline {number} at {fork}, as planned.");
                }
                else
                {
                    run.Report.Line($"The server runs on {directory}.");
                }
            }
        );
    }
}
