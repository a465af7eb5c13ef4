using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.Workers.FleetClient;

namespace Holdfast.Cli.Fleet.Machines;

/// <summary><c>holdfast fleet enroll</c>, <c>convert</c> and <c>leave</c>, which run on the machine.</summary>
internal static class EnrollmentCommands
{
    public static Verb Enroll()
    {
        var options = new EnrollmentOptions();
        var verb = new Verb(
            "enroll",
            "Enroll this machine in a fleet, and start the service that runs its backups.",
            "holdfast fleet enroll TOKEN",
            "holdfast fleet enroll - --allow-commands < token"
        );
        return options
            .AddTo(verb)
            .Does(
                async (run, cancellationToken) =>
                {
                    var directory = MachineDirectory.Find(run.Variable);
                    var token = await options.ReadTokenAsync(run, cancellationToken);
                    var config = await MachineEnrollment.EnrollAsync(
                        directory,
                        token,
                        options.Allowed(run),
                        cancellationToken
                    );
                    run.Report.Done(new($"Enrolled as {config}.") { Warning = WarningFor(directory) });
                    await StartServiceAsync(directory, cancellationToken);
                }
            );
    }

    public static Verb Convert()
    {
        var (options, yes) = (new EnrollmentOptions(), Confirmation.Option());
        var verb = new Verb(
            "convert",
            "Turn this client node into a fleet machine. It stops the agent, deletes the cluster's keys here, and lists the secrets to rotate.",
            "holdfast fleet convert TOKEN"
        )
        {
            yes,
        };
        return options
            .AddTo(verb)
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var directory = MachineDirectory.Find(run.Variable);
                    var token = await options.ReadTokenAsync(run, cancellationToken);
                    var state = Path.GetFullPath(run.Variable("HOLDFAST_STATE") ?? NodePaths.DefaultState);
                    var conversion = ClientConversion.Of(state);
                    var isService = state == NodePaths.DefaultState && SystemdUnits.IsInstalled(SystemdUnits.Node);
                    if (!isService)
                        await ClientConversion.RequireStoppedAsync(run.Socket, cancellationToken);
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            $"Would enroll this machine and save its credential in {directory.Location}.",
                            $"Would {(isService ? "stop the agent and " : "")}delete the cluster's keys from {state}."
                        );
                        return;
                    }

                    Confirmation.Ask(run, yes, "Leave the cluster? This machine's present jobs will not run again.");

                    // The keys go only when the machine has a credential that works.
                    var config = await MachineEnrollment.FindWorkingAsync(directory, token, cancellationToken)
                        ?? await MachineEnrollment.EnrollAsync(
                            directory,
                            token,
                            options.Allowed(run),
                            cancellationToken
                        );
                    if (isService)
                    {
                        await SystemdUnits.SwitchAsync(SystemdUnits.Node, on: false, cancellationToken);
                        await ClientConversion.RequireStoppedAsync(run.Socket, cancellationToken);
                    }

                    conversion.RemoveKeys();
                    var steps = conversion.NextSteps.Select((step, index) => $"\n{index + 1}. {step}");
                    var message =
                        $"Enrolled as {config}, and deleted the cluster's keys from {state}.\n"
                        + "Its syncs and WAL backups have ended. If PostgreSQL here archives to a spool, turn that off, or the disk will fill.\n"
                        + $"Root on this machine could read every sealed secret. On a cluster node:{string.Concat(steps)}";
                    run.Report.Done(new(message) { Warning = WarningFor(directory) });
                    await StartServiceAsync(directory, cancellationToken);
                }
            );
    }

    public static Verb Leave()
    {
        var yes = Confirmation.Option();
        return new Verb(
            "leave",
            "Stop this machine's fleet backups and delete its credential. Its backups stay on the server.",
            "holdfast fleet leave"
        )
        {
            yes,
        }
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var directory = MachineDirectory.Find(run.Variable);
                    if (!directory.Has(MachineDirectory.Credential))
                        throw directory.NotEnrolled();
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            $"Would stop this machine's fleet backups and delete its credential from {directory.Location}."
                        );
                        return;
                    }

                    Confirmation.Ask(run, yes, "Leave the fleet? This machine will not be backed up any more.");
                    if (HasService(directory))
                        await SystemdUnits.SwitchAsync(SystemdUnits.Fleet, on: false, cancellationToken);
                    using var held = directory.TryLock()
                        ?? throw new HoldfastException(
                            ErrorKind.Conflict,
                            "fleet.busy",
                            "A job is running.",
                            "Try again when it has ended."
                        );
                    directory.Delete();
                    run.Report.Done(
                        new("Left the fleet. Unless this is a clone, run on a cluster node: holdfast fleet revoke NAME")
                    );
                }
            );
    }

    private static bool HasService(MachineDirectory directory) =>
        directory.Location == MachineDirectory.Default && SystemdUnits.IsInstalled(SystemdUnits.Fleet);

    private static string? WarningFor(MachineDirectory directory) =>
        HasService(directory)
            ? null
            : "No service was started. Backups need 'holdfast fleet run --continuous' to be running.";

    private static Task StartServiceAsync(MachineDirectory directory, CancellationToken cancellationToken) =>
        HasService(directory)
            ? SystemdUnits.SwitchAsync(SystemdUnits.Fleet, on: true, cancellationToken)
            : Task.CompletedTask;

    private sealed class EnrollmentOptions
    {
        private readonly Argument<string> _token = new("TOKEN")
        {
            Description = "The token from 'holdfast fleet add'; '-' reads it from standard input.",
        };
        private readonly Option<bool> _commands = new("--allow-commands")
        {
            Description = "Let the server run commands here as root: hooks and dumps.",
        };
        private readonly Option<bool> _restores = new("--allow-restores")
        {
            Description = "Let the server restore files here, over any existing file.",
        };

        public Verb AddTo(Verb verb)
        {
            verb.Add(_token);
            verb.Add(_commands);
            verb.Add(_restores);
            return verb;
        }

        public async Task<FleetEnrollmentToken> ReadTokenAsync(Invocation run, CancellationToken cancellationToken)
        {
            var text =
                run.Get(_token) == "-" ? await run.Surroundings.In.ReadLineAsync(cancellationToken) : run.Get(_token);
            return FleetEnrollmentToken.Parse(text?.Trim() ?? "");
        }

        public List<string> Allowed(Invocation run)
        {
            List<string> allowed = [];
            if (run.Get(_commands))
                allowed.Add(MachineConfig.Commands);
            if (run.Get(_restores))
                allowed.Add(MachineConfig.Restores);
            return allowed;
        }
    }
}
