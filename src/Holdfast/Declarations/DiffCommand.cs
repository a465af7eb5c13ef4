using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;

namespace Holdfast.Cli.Declarations;

/// <summary><c>holdfast diff -f FILE</c>, and <c>holdfast diff SNAPSHOT SNAPSHOT</c>: what would change, or what did.</summary>
internal static class DiffCommand
{
    public static Verb Create()
    {
        var (options, access) = (new ApplyOptions(needsFile: false), new VaultAccess());
        var file = options.Files;
        var exitCode = new Option<bool>("--exit-code") { Description = "With -f, exit with 4 if anything differs." };
        var snapshots = new Argument<string[]>("SNAPSHOT") { Description = "Two snapshots to compare. Append :PATH to compare one directory.", Arity = new ArgumentArity(0, 2) };
        var metadata = new Option<bool>("--metadata") { Description = "For snapshots, also show changes to permissions, ownership and timestamps." };
        return access.AddTo(new Verb("diff", "Preview a configuration change, or compare two snapshots. With -f, shows what 'apply' would change and which resources it would restart.",
            "holdfast diff -f roles.yaml", "holdfast diff -f config/ --prune --exit-code",
            "holdfast diff 5c657874 latest --vault /srv/vault")
            { snapshots, file, options.Prune, options.CreateVault, exitCode, metadata })
            .Does(async (run, cancellationToken) =>
            {
                if (run.Get(snapshots) is [var first, var second] && !run.Has(file))
                {
                    if (Array.Find<Option>([options.Prune, options.CreateVault, exitCode], run.Has) is { } misplaced)
                        throw new UsageException("option-missing", $"{misplaced.Name} needs -f FILE.");
                    await SnapshotDifferences.ShowAsync(run, access, first, second, run.Get(metadata), cancellationToken);
                    return (int)ExitCode.Ok;
                }

                if (!run.Has(file) || run.Get(snapshots).Length > 0) throw new UsageException("option-missing", "'holdfast diff' needs -f FILE, or two snapshots.", "For example: holdfast diff -f roles.yaml.");
                var send = await options.ReadAsync(run, cancellationToken);
                var plan = await send(isDryRun: true);
                run.Report.Result(plan, p => ChangesText.WritePlanned(p, run.Report));
                return (int)(run.Get(exitCode) && plan.Changed ? ExitCode.Conflict : ExitCode.Ok);
            });
    }
}
