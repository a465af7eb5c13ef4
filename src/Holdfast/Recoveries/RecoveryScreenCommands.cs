using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Cli.Recoveries;

/// <summary><c>holdfast recovery screenshot</c> and <c>holdfast recovery send-keys</c></summary>
internal static class RecoveryScreenCommands
{
    public static Verb Screenshot()
    {
        var client = new RecoveryClient();
        var output = new Option<string>("--output", "-o")
        {
            Description = "The PNG file to write.",
            HelpName = "FILE",
            Required = true,
        };
        var overwrite = new Option<bool>("--overwrite") { Description = "Replace the file if it exists." };
        var verb = new Verb(
            "screenshot",
            "Save the screen of a virtual machine.",
            "holdfast recovery screenshot vm-3fa85f --output screen.png"
        )
        {
            output,
            overwrite,
        };
        return client
            .AddTo(verb)
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var recovery = await client.FindAsync(run, cancellationToken);
                    if (run.IsDryRun)
                    {
                        if (Path.Exists(run.Get(output)) && !run.Get(overwrite))
                            throw new HoldfastException(
                                ErrorKind.Invalid,
                                "recovery.screenshot-not-saved",
                                $"'{run.Get(output)}' already exists.",
                                "Choose a new file, or use --overwrite."
                            );
                        DryRun.Show(run, FilePreviews.Write(run.Get(output), $"the screen of {recovery.Name}"));
                        return;
                    }

                    var png = client.IsDirect(recovery)
                        ? await CaptureAsync(run, recovery, cancellationToken)
                        : await run.Agent.DownloadAsync(RecoveryApi.Screen.At(recovery.Id), cancellationToken);
                    Save(run.Get(output), png, run.Get(overwrite));
                    run.Report.Done(new Done($"Saved the screen of {recovery.Name} to {run.Get(output)}."));
                }
            );
    }

    public static Verb SendKeys()
    {
        var client = new RecoveryClient();
        var keys = new Argument<string[]>("KEY")
        {
            Description = "Keys to press after the text, such as enter, f2 or ctrl-alt-delete.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var text = new Option<string?>("--text") { Description = "Text to type, on a US keyboard.", HelpName = "TEXT" };
        var stdin = new Option<bool>("--stdin")
        {
            Description = "Type the first line of standard input. Use this for a password.",
        };
        var verb = client.AddTo(
            new Verb(
                "send-keys",
                "Type text or press keys in a virtual machine.",
                "holdfast recovery send-keys vm-3fa85f ctrl-alt-delete",
                "holdfast recovery send-keys vm-3fa85f --text root enter"
            )
            {
                text,
                stdin,
            }
        );
        verb.Add(keys);
        return verb.Does(
            async (run, cancellationToken) =>
            {
                if (run.Get(stdin) && run.Has(text))
                    throw new UsageException("keys", "--text and --stdin cannot be combined.", "Use one of them.");
                var typed = run.Get(stdin) ? await run.Surroundings.In.ReadLineAsync(cancellationToken) : run.Get(text);
                if (string.IsNullOrEmpty(typed) && run.Get(keys).Length == 0)
                    throw new UsageException("keys", "There is nothing to send.", "Name a key, or use --text.");

                var recovery = await client.FindAsync(run, cancellationToken);
                var command = new RecoveryCommand.SendKeys(typed, run.Get(keys));
                var request = (RecoveryApi.SendKeys, new SendKeysRequest(typed, run.Get(keys)));
                run.Agent.AnswerLimit = TimeSpan.FromMinutes(3); // A guest takes only so many keys per second.
                run.Report.Done(await client.SendAsync(run, recovery, command, request, cancellationToken));
            }
        );
    }

    private static async Task<byte[]> CaptureAsync(
        Invocation run,
        RecoveryInfo recovery,
        CancellationToken cancellationToken
    )
    {
        var control = run.Recoveries().Control;
        return (await control.SendAsync(recovery.Id, new RecoveryCommand.Screenshot(), cancellationToken)).Png!;
    }

    private static void Save(string path, byte[] png, bool overwrite)
    {
        try
        {
            var options = new FileStreamOptions
            {
                Mode = overwrite ? FileMode.Create : FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            };
            using var file = new FileStream(path, options);
            file.Write(png);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "recovery.screenshot-not-saved",
                $"The screenshot cannot be saved to '{path}': {error.Message.TrimEnd('.')}.",
                "Choose a new file in a writable directory, or use --overwrite.",
                error
            );
        }
    }
}
