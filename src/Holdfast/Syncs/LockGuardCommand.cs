using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Sync.Locking;

namespace Holdfast.Cli.Syncs;

/// <summary>Runs <see cref="LockGuardHost"/>. It ignores Ctrl-C: its parent ends it by closing its input.</summary>
internal static class LockGuardCommand
{
    public static Verb Create()
    {
        var root = new Argument<string>("ROOT") { Description = "The directory to guard." };
        var endpoint = new Argument<int>("PID") { Description = "The endpoint's process." };
        var excludes = new Argument<string[]>("EXCLUDE")
        {
            Description = "The patterns of files that are not locked.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var ignoringCase = Arguments.Repeated("--iexclude", "Like EXCLUDE, but ignore case.", "PATTERN");
        var verb = new Verb(
            "lock-guard",
            "Enforce file locks in a directory (internal; started by a sync endpoint).",
            "holdfast sync lock-guard /srv/files 1234"
        )
        {
            root,
            endpoint,
            excludes,
            ignoringCase,
        };
        verb.Hidden = true;
        return verb.Does(
            async (run, _) =>
            {
                using var input = new StreamReader(run.Surroundings.OpenInput());
                var output = run.Surroundings.OpenOutput();
                await LockGuardHost.RunAsync(
                    run.Get(root),
                    run.Get(endpoint),
                    run.Get(excludes) ?? [],
                    run.Get(ignoringCase) ?? [],
                    input,
                    output
                );
            }
        );
    }
}
