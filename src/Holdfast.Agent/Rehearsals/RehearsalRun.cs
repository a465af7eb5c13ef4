using System.Diagnostics;
using Holdfast.Agent.Probes;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Helpers.Rehearsals;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Rehearsals;

/// <summary>
/// The rehearsal itself, inside its isolation: starts the resources in the order of their dependencies, those that do not depend on each other
/// together, as the role runner does, and asks their probes. Nothing is stopped: all of it ends with the unit.
/// </summary>
internal sealed class RehearsalRun(RehearsalScript script) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(15);
    private readonly ProbeRunner _probes = new(TimeProvider.System);
    private readonly Dictionary<ResourceName, Task<RehearsedResource>> _resources = [];

    /// <inheritdoc/>
    public void Dispose() => _probes.Dispose();

    public async Task<RehearsalOutcome> RunAsync(CancellationToken cancellationToken)
    {
        if (script.Frozen) await new RehearsalDoor(RehearsalDoor.Inside, TimeProvider.System).AskAsync(cancellationToken);
        var begun = Stopwatch.GetTimestamp();
        var left = script.Role.Resources.ToList();
        while (left.FirstOrDefault(resource => resource.DependsOn.All(_resources.ContainsKey)) is { } next)
        {
            _resources[next.Name] = next is { Type: "service", Desired: DesiredState.Online }
                ? TestConfigurationAsync(next, cancellationToken)
                : PlayAsync(next, [.. next.DependsOn.Select(name => _resources[name])], cancellationToken);
            left.Remove(next);
        }

        var done = await Task.WhenAll(script.Role.Resources.Where(resource => _resources.ContainsKey(resource.Name)).Select(resource => _resources[resource.Name]));
        return new RehearsalOutcome(Stopwatch.GetElapsedTime(begun).TotalMilliseconds, done);
    }

    private async Task<RehearsedResource> PlayAsync(ResourceSpec resource, Task<RehearsedResource>[] before, CancellationToken cancellationToken)
    {
        foreach (var dependency in before)
        {
            if (await dependency is { Outcome: not "online" } missing) return Told(resource, "skipped", $"It needs {missing.Name}, which was {(missing.Outcome == "failed" ? "not online" : "skipped")}.");
        }

        if (resource.Desired == DesiredState.Offline) return Told(resource, "skipped", "Its desired state is offline.");
        if (WhyNot(resource) is { } why) return Told(resource, "skipped", why);
        var begun = Stopwatch.GetTimestamp();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(resource.StartTimeout);
        var problem = "";
        try
        {
            var (started, said) = await StartAsync(resource, limit.Token);
            foreach (var probe in resource.Probes)
            {
                while (await AskAsync(resource, probe, limit.Token) is { } complaint)
                {
                    problem = $" ({complaint})";
                    if (started is { Process.HasExited: true }) return await EndedAsync(resource, started, limit.Token);
                    await Task.Delay(Pause, TimeProvider.System, limit.Token);
                }
            }

            return started is { Process.HasExited: true } ? await EndedAsync(resource, started, limit.Token)
                : Told(resource, "online", said) with { TookMs = Stopwatch.GetElapsedTime(begun).TotalMilliseconds };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Told(resource, "failed", $"It was not online within {Durations.Format(resource.StartTimeout)}{problem}.");
        }
        catch (Exception exception) when (exception is System.ComponentModel.Win32Exception or IOException or InvalidOperationException)
        {
            return Told(resource, "failed", exception.Message);
        }
    }

    /// <summary>systemd would run a service outside the isolation, so it never counts as online.</summary>
    private async Task<RehearsedResource> TestConfigurationAsync(ResourceSpec service, CancellationToken stop)
    {
        var needed = await Task.WhenAll([.. Dependencies.Of(script.Role, service).Select(one => _resources[one.Name])]);
        if (script.ConfigTests?.GetValueOrDefault(service.Name.Value) is not [var program, ..] test)
            return Told(service, "skipped", "It was not started, and has no config-test.");

        // Its own help text would hide the error.
        using var output = new OutputOf(["sh", "-c", "exec \"$@\" >/dev/null", "sh", .. test], null, [], user: null);
        var (exitCode, last) = await output.WaitAsync(stop);
        var name = Path.GetFileName(test.SkipWhile(word => word != "--").ElementAtOrDefault(1) ?? program);
        var error = output.FirstError ?? last;
        return exitCode == 0 ? Told(service, "skipped", $"It was not started. The configuration test of {name} passed.")
            : needed.FirstOrDefault(one => one is { Outcome: not "online", Type: not "service" }) is { } missing
                ? Told(service, "skipped", $"Its configuration test cannot be judged without {missing.Name}: {error}")
            : Told(service, "failed", $"Its configuration test failed: {error}");
    }

    /// <summary>Why a resource is left out: what cannot be kept inside, or cannot be had without the owner.</summary>
    private string? WhyNot(ResourceSpec resource) => resource.Type switch
    {
        "ip-address" => null,
        "process" or "script" when RunAs.Of(resource, new NodeName(script.Node)).User is var user && Account.Find(user) is not { IsRoot: false } =>
            Account.Find(user) is null
                ? $"Its user, {user}, does not exist on this node."
                : "It runs as root, and root's processes cannot be isolated.",
        "process" or "script" => null,
        "disk" when DiskSource.Of(resource) is DiskSource.Replicated =>
            "A replicated disk cannot be read on its secondary.",
        "disk" when script.Disks.GetValueOrDefault(resource.Name.Value) is null => "The disk is in use by the owner or unreachable from this node. Use --freeze 5s, or stop the role first.",
        "disk" => null,
        var type => $"Resources of type {type} cannot be rehearsed.",
    };

    private async Task<(OutputOf? Started, string Said)> StartAsync(ResourceSpec resource, CancellationToken cancellationToken)
    {
        switch (resource.Type)
        {
            case "ip-address":
                await RequireAsync(["ip", "addr", "add", resource.RequiredText("address"), "dev", "lo"], cancellationToken);
                return (null, "Added to the rehearsal's isolated loopback interface.");
            case "disk":
                return (null, await CopyOnWriteAsync(script.Disks[resource.Name.Value]!, resource.RequiredText("target"), cancellationToken));
            case "script":
                var ran = await RunAsync(resource, [.. resource.List("online")], cancellationToken);
                return ran.ExitCode == 0 ? (null, "") : throw new InvalidOperationException($"The online command exited with {ran.ExitCode}: {ran.Last}");
            default:
                return (Launch(resource, [.. resource.List("command")]), "");
        }
    }

    /// <summary>The disk's files, as they are; what is written goes to memory, and to the disk nothing, not even a replay of its journal.</summary>
    private async Task<string> CopyOnWriteAsync(string device, string target, CancellationToken cancellationToken)
    {
        var copy = $"/run/copy{target.Replace('/', '-')}";
        foreach (var folder in new[] { "disk", "up", "work" }) Directory.CreateDirectory(Path.Combine(copy, folder));
        Directory.CreateDirectory(target);
        using (var view = ReadOnlyView.Open(device, $"{copy}/device"))
        {
            await RequireAsync(["mount", "-o", OptionsFor(device, view.Path), view.Path, $"{copy}/disk"], cancellationToken);
        }

        await RequireAsync(["mount", "-t", "overlay", "rehearsal", "-o", $"lowerdir={copy}/disk,upperdir={copy}/up,workdir={copy}/work", target], cancellationToken);
        // The top folder of the copy is new; programs care whose it is.
        await RequireAsync(["sh", "-c", "chown --reference=\"$1\" \"$2\" && chmod --reference=\"$1\" \"$2\"", "sh", $"{copy}/disk", target], cancellationToken);
        return "Mounted read-only, with writes kept in memory.";
    }

    /// <summary>How its file system can be read as it is, without a replay of the journal, which would write.</summary>
    private string OptionsFor(string device, string view) => DiskHeader.Read(view).FileSystem switch
    {
        "ext2" or "ext3" or "ext4" => ExtJournal.NeedsReplay(view) is false ? "ro,noload" : throw new InvalidOperationException($"{device} was not unmounted cleanly. Replaying its journal would write to it."),
        // Held still, everything is in its place. Otherwise its header does not tell whether it was unmounted.
        "xfs" => script.Frozen ? "ro,norecovery,nouuid" : throw new InvalidOperationException($"{device} holds xfs, which can be rehearsed only while the role is online, with --freeze."),
        _ => throw new InvalidOperationException($"{device} has an unsupported file system. Only ext and xfs can be rehearsed."),
    };

    private async Task<string?> AskAsync(ResourceSpec resource, ProbeSpec probe, CancellationToken cancellationToken)
    {
        if (probe.Kind != ProbeKind.Command) return (await _probes.AskAsync(probe, Unused, cancellationToken)).Reason;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(probe.Timeout);
        try
        {
            var ran = await RunAsync(resource, [.. probe.Command], limit.Token);
            return ran.ExitCode == 0 ? null : $"command {probe.Command[0]}: exit {ran.ExitCode}: {ran.Last}";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"command {probe.Command[0]}: no answer within {Durations.Format(probe.Timeout)}";
        }
    }

    // Only command probes use it, and those are run here.
    private static ProbeContext Unused => null!;

    private async Task<(int ExitCode, string Last)> RunAsync(ResourceSpec resource, string[] command, CancellationToken cancellationToken)
    {
        using var output = Launch(resource, command);
        return await output.WaitAsync(cancellationToken);
    }

    private OutputOf Launch(ResourceSpec resource, string[] command)
    {
        var runAs = RunAs.Of(resource, new NodeName(script.Node));
        var account = Account.Find(runAs.User)!;
        // Older than any epoch there was: whatever is fenced by epochs refuses it.
        string[] environment = [.. runAs.Environment, $"HOLDFAST_ROLE={script.Role.Name}", $"HOLDFAST_RESOURCE={resource.Name}", $"HOLDFAST_EPOCH={Cluster.Roles.Epoch.None}", "HOLDFAST_REHEARSING=1"];
        return new OutputOf(command, runAs.Directory, environment, ProcessUser.Of(account) with { DropCapabilities = true });
    }

    private static async Task RequireAsync(string[] command, CancellationToken cancellationToken)
    {
        using var output = new OutputOf(command, null, [], user: null);
        var (exitCode, last) = await output.WaitAsync(cancellationToken);
        if (exitCode != 0) throw new InvalidOperationException($"{command[0]} exited with {exitCode}: {last}");
    }

    private static async Task<RehearsedResource> EndedAsync(ResourceSpec resource, OutputOf program, CancellationToken cancellationToken)
    {
        var (exitCode, last) = await program.WaitAsync(cancellationToken);
        return Told(resource, "failed", $"Its process exited with {exitCode}: {last}");
    }

    private static RehearsedResource Told(ResourceSpec resource, string outcome, string reason)
    {
        reason = SecretText.Redact(reason, EnvironmentValues.LiteralsOf(resource));
        return new(resource.Name.Value, resource.Type, outcome, null, reason.Length <= 200 ? reason : reason[..200] + "…");
    }

    /// <summary>A program and the last line that it printed.</summary>
    private sealed class OutputOf : IDisposable
    {
        private static readonly TimeSpan DrainLimit = TimeSpan.FromMilliseconds(500);
        private static readonly string[] ErrorWords = ["error", "emerg", "alert", "fatal", "unrecognized"];
        private readonly Task _reading;
        private volatile string _last = "no output";

        public OutputOf(string[] command, string? directory, string[] environment, ProcessUser? user)
        {
            Dictionary<string, string?> variables = new() { ["PATH"] = ProcessSpec.SystemPath };
            foreach (var variable in environment.Select(text => text.Split('=', 2))) variables[variable[0]] = variable[1];
            Process = ChildProcess.Start(new(command[0], command[1..]) { WorkingDirectory = directory ?? "/", InheritEnvironment = false, Environment = variables, User = user });
            Process.StandardInput.Close();
            _reading = Process.ReadLinesAsync(Take);
        }

        public ChildProcess Process { get; }

        /// <summary>Gets the first line that names an error. The last one often lacks the cause.</summary>
        public string? FirstError { get; private set; }

        public async Task<(int ExitCode, string Last)> WaitAsync(CancellationToken cancellationToken)
        {
            await Process.WaitForExitAsync(cancellationToken);
            // A daemon that it started may hold the pipes open.
            if (Process.ExitCode != 0) await Task.WhenAny(_reading, Task.Delay(DrainLimit, TimeProvider.System, cancellationToken));
            return (Process.ExitCode, ResourceFailure.LastLine(_last));
        }

        public void Dispose() => Process.Dispose();

        private void Take(string line)
        {
            if (!string.IsNullOrWhiteSpace(line)) _last = line;
            if (ErrorWords.Any(word => line.Contains(word, StringComparison.OrdinalIgnoreCase))) FirstError ??= line;
        }
    }
}
