using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast recover release ROLE</c></summary>
internal static class ReleaseCommand
{
    public static Verb Create()
    {
        var (role, yes) = (Arguments.Role(), Confirmation.Option());
        var force = new Option<bool>("--force")
        {
            Description = "Release it even if its disk is half-written. The role stays stopped.",
        };
        return new Verb(
            "release",
            "Release a role that an unfinished volume recovery holds. It needs neither the vault nor the journal.",
            "holdfast recover release db"
        )
        {
            role,
            force,
            yes,
        }
            .Destructive((run, stop) => RolePreviews.ReleaseAsync(run.Agent, run.Get(role), run.Get(force), stop))
            .Does(
                async (run, stop) =>
                {
                    if (run.Get(force))
                        Confirmation.Ask(
                            run,
                            yes,
                            $"Role {run.Get(role)} could then be started on a half-written disk. Release it?"
                        );
                    run.Report.Done(
                        await run.Agent.CallAsync(
                            DisasterRecoveryApi.ReleaseRole.At(run.Get(role)).With("force", run.Get(force)),
                            stop
                        )
                    );
                    run.Report.Warn(
                        "An unfinished recovery keeps its snapshots pinned until 'holdfast recover cancel' runs on its machine. See 'holdfast vault pins'."
                    );
                }
            );
    }
}
