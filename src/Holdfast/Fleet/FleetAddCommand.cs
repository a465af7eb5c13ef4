using System.CommandLine;
using System.Text;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Formatting;
using Holdfast.Fleet.Scripts;

namespace Holdfast.Cli.Fleet;

/// <summary><c>holdfast fleet add</c> and <c>holdfast fleet token create</c></summary>
internal static class FleetAddCommand
{
    public static Verb Create(bool isMultiUse = false)
    {
        var name = isMultiUse ? FleetTokenCommands.Name() : FleetCommands.Name();
        var count = new Option<int>("--count")
        {
            Description = "How many machines may use it.",
            HelpName = "N",
            Required = true,
        };
        var client = new Option<string>("--client")
        {
            Description = "holdfast for Linux, powershell for Windows, or shell for macOS.",
            HelpName = "CLIENT",
            DefaultValueFactory = _ => "holdfast",
        };
        client.AcceptOnlyFromAmong("holdfast", "powershell", "shell");
        var restic = Arguments.Text(
            "--restic",
            "For a script: the URL of restic, or its path on the machine.",
            "PATH|URL"
        );
        var hash = Arguments.Text("--restic-sha256", "For a script: the SHA-256 hash of that file.", "HASH");
        var file = Arguments.Text("--out", "Where to save the script. Default: its name, in this directory.", "FILE");
        var lifetime = new DurationOption("--lifetime", "How long the token is valid.", TimeSpan.FromDays(1));
        var replace = new Option<bool>("--replace")
        {
            Description =
                "Let another machine take over this name and its backups. Using the token revokes the old machine.",
        };
        var settings = new FleetSettingsOptions();
        var verb = isMultiUse
            ? new Verb(
                "create",
                "Create a token that enrolls many new machines under their host names.",
                "holdfast fleet token create office --count 200 --lifetime 14d --label laptops"
            )
            : new Verb(
                "add",
                "Add a machine, and print the command that enrolls it.",
                "holdfast fleet add web1 --label servers --quota 200G",
                "holdfast fleet add pc7 --client powershell --restic https://files.example/restic.zip "
                    + "--restic-sha256 HASH"
            );
        verb.Add(name);
        foreach (var option in (Option[])[client, restic, hash, file, lifetime, isMultiUse ? count : replace])
            verb.Add(option);
        return settings
            .AddTo(verb)
            .Does(
                async (run, cancellationToken) =>
                {
                    var scriptName = FleetScripts.ScriptName(run.Get(client));
                    if (scriptName is null && run.Has(file))
                        throw new UsageException("invalid", "--out needs --client powershell or --client shell.");
                    var request = new FleetEnrollmentRequest(
                        run.Get(name),
                        run.Get(client),
                        await SettingsAsync(run, cancellationToken),
                        FleetSettingsOptions.Seconds(run.Get(lifetime), lifetime.Name),
                        run.Get(restic),
                        run.Get(hash),
                        !isMultiUse && run.Get(replace),
                        isMultiUse ? run.Get(count) : null
                    );
                    var path = run.Get(file) ?? (run.Json ? null : scriptName);
                    FleetEnrollment? enrollment = null;
                    await (path is null ? CreateAsync(Stream.Null) : NewFile.WriteAsync(path, CreateAsync));
                    run.Report.Result(enrollment!, created =>
                    {
                        var expires = Phrases.Instant(created.Expires);
                        if (path is not null)
                            run.Report.Line(
                                $"Saved the script as {path}. Copy it to the machine as {created.ScriptName}."
                            );
                        run.Report.Line(
                            isMultiUse
                                ? $"Run this on each machine before {expires}:"
                                : $"Run this on {created.Name} before {expires}. It works once:"
                        );
                        run.Report.Line($"  {created.Command}");
                    });

                    async Task CreateAsync(Stream script)
                    {
                        enrollment = await run.Agent.CallAsync(FleetApi.CreateEnrollment, request, cancellationToken);
                        await script.WriteAsync(Encoding.UTF8.GetBytes(enrollment.Script ?? ""), cancellationToken);
                    }
                }
            );

        // A replacement keeps the settings that are not given.
        async Task<FleetMachineSettings?> SettingsAsync(Invocation run, CancellationToken cancellationToken) =>
            !settings.AreGiven(run) ? null
            : isMultiUse || !run.Get(replace) ? settings.Apply(run, new())
            : settings.Apply(
                run,
                (await run.Agent.CallAsync(FleetApi.GetMachine.At(run.Get(name)), cancellationToken)).Machine.Settings
            );
    }
}
