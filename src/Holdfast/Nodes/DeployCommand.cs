using System.CommandLine;
using System.Runtime.InteropServices;
using Holdfast.Agent.Deployment;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Deployment;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Nodes;

/// <summary><c>holdfast node deploy</c>. It runs ssh itself, so that the user's keys and configuration apply.</summary>
internal static class DeployCommand
{
    public static Verb Create()
    {
        var host = new Argument<string>("USER@HOST")
        {
            Description = "The SSH login: root, or an account that may use sudo.",
        };
        var client = new Option<bool>("--client")
        {
            Description =
                "Join as a backup client, which runs only its own jobs and may sleep or go offline. Root on a client can read every sealed password of the cluster.",
        };
        var witness = new Option<bool>("--witness")
        {
            Description = "Join as a witness, which votes but runs no roles.",
        };
        var node = Arguments.Text("--node", "The node's name. The default is its host name.", "NAME");
        var address = Arguments.Text(
            "--address",
            "The address at which the other nodes reach it. The default is the one from which it reaches this node.",
            "ADDRESS"
        );
        var port = new Option<int?>("--port") { Description = "The SSH port.", HelpName = "PORT" };
        var hostKey = Arguments.Text(
            "--host-key",
            "The fingerprint of the host's key, SHA256:…. Without it, the key must be in known_hosts or confirmed at the terminal.",
            "FINGERPRINT"
        );
        var identity = Arguments.Text(
            "--identity",
            "The private key to log in with. The default is ssh's keys and agent.",
            "FILE"
        );
        var password = Arguments.Text(
            "--ssh-password-file",
            "A file with the login password, or the passphrase of --identity.",
            "FILE"
        );
        var sudoPassword = Arguments.Text(
            "--sudo-password-file",
            "A file with the sudo password. The default is the login password.",
            "FILE"
        );
        var dryRun = new Option<bool>("--dry-run") { Description = "Check the host and show what would be installed." };
        return new Verb(
            "deploy",
            "Install Holdfast on another host over SSH and join it to this cluster. A failure is rolled back.",
            "holdfast node deploy root@10.0.0.12",
            "holdfast node deploy admin@laptop --client --dry-run",
            "holdfast node deploy admin@10.0.0.13 --witness --node c --identity deploy.key"
        )
        {
            host,
            client,
            witness,
            node,
            address,
            port,
            hostKey,
            identity,
            password,
            sudoPassword,
            dryRun,
        }.Does(
            (run, cancellationToken) =>
            {
                var request = new DeployRequest(
                    HostKey: run.Get(hostKey),
                    Password: Read(run, password)?.TrimEnd('\r', '\n'),
                    PrivateKey: Read(run, identity),
                    SudoPassword: Read(run, sudoPassword)?.TrimEnd('\r', '\n'),
                    Node: run.Get(node),
                    Address: run.Get(address),
                    Client: run.Get(client),
                    Witness: run.Get(witness)
                );
                if (request.Client)
                    run.Report.Warn(JoinCommand.ClientWarning);
                return RunAsync(
                    run,
                    SshTarget.Parse(run.Get(host), run.Get(port)),
                    request,
                    run.Get(dryRun),
                    cancellationToken
                );
            }
        );
    }

    private static async Task<int> RunAsync(
        Invocation run,
        SshTarget target,
        DeployRequest request,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        var canAsk = run.Surroundings.CanAskSecret;
        var options = new DeploymentOptions(Path.GetTempPath(), run.Surroundings.Time)
        {
            UseAccountSettings = true,
            ConfirmHostKey = canAsk ? (key, stop) => ConfirmAsync(run, target, key, stop) : null,
            AskSecret = canAsk ? (prompt, stop) => SecretPrompt.AskTextAsync(run, prompt, stop) : null,
        };
        using var deployment = new NodeDeployment(new AgentDeploymentCluster(run.Agent), target, request, options);
        var plan = await deployment.CheckAsync(cancellationToken);
        run.Report.Result(plan, _ => Write(plan, target, run.Report));
        deployment.RequireReady(plan);
        if (!dryRun)
            return await DeployAsync(run, deployment, cancellationToken);
        run.Report.Line("Dry run: nothing was changed.");
        return (int)ExitCode.Ok;
    }

    private static async Task<int> DeployAsync(
        Invocation run,
        NodeDeployment deployment,
        CancellationToken cancellationToken
    )
    {
        // A closed terminal must roll back too.
        using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var onHangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            interrupted.Cancel();
        });
        using var notice = interrupted.Token.Register(() =>
            run.Report.Warn(
                "Interrupted. The rollback begins when the current step has finished. A second Ctrl-C leaves the "
                    + $"deployment unfinished. {NodeDeployment.ManualRollback}"
            )
        );
        try
        {
            var result = await deployment.DeployAsync(ReportAsync, interrupted.Token);
            run.Report.Result(new ProgressLine(null, result, null), _ => run.Report.Line(result));
            return (int)ExitCode.Ok;
        }
        catch (HoldfastException error) when (interrupted.IsCancellationRequested)
        {
            ErrorReport.Write(error, run.Surroundings.Error, run.Json);
            return (int)ExitCode.Interrupted;
        }

        // No spinner: on a closed terminal, its thread would end the process before the rollback.
        Task ReportAsync(string step)
        {
            try
            {
                run.Report.Result(new ProgressLine(step, null, null), _ => run.Report.Info($"  {step}"));
            }
            catch (OutputClosedException)
            {
                interrupted.Cancel();
            }

            return Task.CompletedTask;
        }
    }

    private static void Write(DeployPlan plan, SshTarget target, Report report)
    {
        var table = new TextTable("CHECK", "RESULT", "DETAIL");
        foreach (var check in plan.Checks)
            table.Row(check.Name, check.Result.ToString().ToLowerInvariant(), check.Message);
        table.Write(report.Out, report.Palette, report.Width);
        report.Line();
        if (!plan.Ready)
            return;
        report.Line($"Changes on {target.Host}:");
        foreach (var change in plan.Changes)
            report.Line($"- {change}");
        report.Line();
    }

    private static async Task<bool> ConfirmAsync(
        Invocation run,
        SshTarget target,
        HostKey key,
        CancellationToken cancellationToken
    )
    {
        var terminal = run.Surroundings.Error;
        terminal.WriteLine($"{target.Host} is not in known_hosts. It presents the {key.Type} key {key.Fingerprint}.");
        terminal.Write("Is that the fingerprint of the host's key? [y/N] ");
        terminal.Flush();
        var answer = await Task.Run(run.Surroundings.In.ReadLine, CancellationToken.None).WaitAsync(cancellationToken);
        return answer?.Trim() is "y" or "Y" or "yes";
    }

    private static string? Read(Invocation run, Option<string?> option)
    {
        if (run.Get(option) is not { } path)
            return null;
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException("file-unreadable", $"Cannot read {option.Name} {path}: {error.Message}");
        }
    }
}
