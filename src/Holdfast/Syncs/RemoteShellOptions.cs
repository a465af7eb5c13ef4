using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Resources;
using Holdfast.Sync.Remote;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Syncs;

/// <summary>The options that say how to reach a <c>host:path</c>.</summary>
internal sealed class RemoteShellOptions
{
    private readonly Option<string?> _shell = Arguments.Text(
        "--rsh",
        "The remote shell and its options, such as 'ssh -p 2222'. The default is ssh.",
        "COMMAND"
    );
    private readonly Option<string?> _program = Arguments.Text(
        "--remote-program",
        "The command that runs Holdfast on the other machine, such as 'sudo holdfast'.",
        "COMMAND"
    );

    public void AddTo(Command command)
    {
        _shell.Aliases.Add("-e");
        command.Add(_shell);
        command.Add(_program);
    }

    public SshOptions Read(Invocation run, params SyncLocation[] locations)
    {
        // In 'holdfast backup', -e excludes files. Ignoring it here would sync them.
        if (Array.TrueForAll(locations, location => location.Host is null) && (run.Has(_shell) || run.Has(_program)))
        {
            throw new UsageException(
                "no-remote-folder",
                "--rsh (-e) and --remote-program need a folder of the form host:path.",
                "Remove the option. To exclude files, use --exclude."
            );
        }

        return new()
        {
            Shell = CommandWords.Split(Utf8Values.RequireUtf8(run.Get(_shell) ?? "ssh", _shell.Name)),
            RemoteProgram = Utf8Values.RequireUtf8(run.Get(_program) ?? "holdfast", _program.Name),
            OnLoginMessage = run.Surroundings.CanAskSecret ? run.Surroundings.Error.WriteLine : null,
        };
    }

    /// <summary>The options that were given, for a suggested command.</summary>
    public IEnumerable<string> Given(Invocation run) =>
        new[] { _shell, _program }.Where(run.Has).SelectMany(option => new[] { option.Name, run.Get(option)! });
}
