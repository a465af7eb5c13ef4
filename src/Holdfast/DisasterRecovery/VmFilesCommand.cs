using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.DisasterRecovery.Volumes;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary>The command of the jobs by which <c>holdfast recover volume</c> replaces a VM's files on a node.</summary>
internal static class VmFilesCommand
{
    public static Verb Create()
    {
        var files = new Argument<string[]>("FILE") { Description = "The VM's files.", Arity = ArgumentArity.OneOrMore };
        var from = Arguments.Text("--from", "The recovery directory with the new files.", "NAME");
        var keep = Arguments.Text("--keep", "The recovery directory for the present files.", "NAME");
        var erase = new Option<bool>("--erase") { Description = "Only erase the files." };
        var verb = new Verb(
            VmFiles.Command,
            "Replace the files of a stopped VM for a recovery.",
            $"holdfast recover {VmFiles.Command} --help"
        )
        {
            files,
            from,
            keep,
            erase,
        };
        verb.Hidden = true;
        return verb.Does(RunAsync);

        async Task RunAsync(Invocation run, CancellationToken stop)
        {
            var (paths, source) = (run.Get(files), run.Get(from));
            if (run.Get(erase) != (source is null) || !paths.All(Path.IsPathRooted))
                throw new UsageException(
                    "invalid",
                    "Give absolute paths, and either --from or --erase.",
                    "Use 'holdfast recover volume'."
                );
            var vm = new VmFiles(paths, run.Surroundings.Time);
            await (source is null ? vm.EraseAsync(stop) : vm.ReplaceAsync(source, run.Get(keep), stop));
            run.Report.Line($"{(source is null ? "Erased" : "Replaced")} {string.Join(", ", paths)}.");
        }
    }
}
