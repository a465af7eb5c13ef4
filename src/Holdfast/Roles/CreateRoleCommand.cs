using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Declarations;
using Holdfast.Cli.Output;
using Holdfast.Cli.Resources;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery;

namespace Holdfast.Cli.Roles;

/// <summary><c>holdfast role create</c>: the quick form for the usual role, an address and a service or process behind it. A file says more: <c>holdfast apply</c>.</summary>
internal static class CreateRoleCommand
{
    public static Verb Create()
    {
        var name = new Argument<string>("NAME") { Description = "The role's name." };
        var service = Arguments.Text("--service", "A systemd service that is installed on the nodes.", "UNIT");
        var process = Arguments.Text("--process", "A program to keep running, with its arguments; it must stay in the foreground.", "COMMAND");
        var user = Arguments.Text("--user", "The account the program runs as.", "ACCOUNT");
        var address = Arguments.Text("--address", "A virtual address that follows the role.", "ADDRESS/PREFIX");
        var @interface = Arguments.Text("--interface", "The network interface of the address. The default is the one in its subnet.", "NAME");
        var probe = Arguments.Repeated(
            "--probe", "A health probe: tcp:HOST:PORT, an http URL or none. A service has a default.", "PROBE");
        var possible = Arguments.List("--possible-owners", "The nodes that may own it. The default is every member.", "NODES");
        var preferred = Arguments.List("--preferred-owners", "The preferred nodes, in order of preference.", "NODES");
        var failback = Arguments.Text("--failback", "When to fail back to a preferred node: never, immediate (or at-once), manual (or ask), or a daily window HH:MM-HH:MM in UTC.", "WHEN");
        var wait = Arguments.Wait();
        var timeout = Arguments.Timeout();
        var yes = Confirmation.Option();
        return new Verb("create", "Create a simple role without a configuration file.",
            "holdfast role create web --service nginx --address 10.0.0.100/24",
            "holdfast role create web --process '/usr/sbin/nginx -g \"daemon off;\"' --address 10.0.0.50/24",
            "holdfast role create tick --process 'sleep infinity' --preferred-owners a,b --failback at-once --wait")
        {
            name, service, process, user, address, @interface, probe, possible, preferred, failback, wait, timeout, yes,
        }.Destructive().Does(async (run, cancellationToken) =>
        {
            var role = EntityName.Require(run.Get(name), "role");
            if (run.Has(process) && run.Has(service))
                throw new UsageException("option-conflict", "--process and --service cannot be combined.");
            if (!run.Has(process) && run.Has(user))
                throw new UsageException("option-alone", "--user requires --process.", "Add --process COMMAND.");
            if (!run.Has(process) && !run.Has(service) && run.Has(probe))
                throw new UsageException("option-alone", "--probe requires --service or --process.");
            if (!run.Has(address) && run.Has(@interface)) throw new UsageException("option-alone", "--interface requires --address.", "Add --address ADDRESS/PREFIX.");

            var request = run.Get(service) is { } unit ? new ServiceRequest(unit, run.Get(possible)) : null;
            var found = request is null
                ? null
                : await run.Agent.CallAsync(ServiceApi.Inspect, request, cancellationToken);
            var proposed = run.Has(probe) ? null : found?.CommandProbe;
            string[] probes = proposed is not null ? [$"command:{string.Join(' ', proposed.Command)}"]
                : !run.Has(probe) && found?.Probe is { } target ? [$"tcp:{target}"]
                : [.. (run.Get(probe) ?? []).Where(one => one != "none")];
            var inUse = found?.DisableOn is [_, ..] nodes ? $"{found.Unit} on {string.Join(", ", nodes)}" : null;
            var declaration = Declare(run.Get(process));

            // A running service is refused, so a stand-in lets the rest be validated before the service is stopped.
            var trial = inUse is null ? declaration : Declare("sleep infinity");

            // The dry run checks everything and tells a new role from one that exists; a role made in between would be updated, as by 'apply'.
            var plan = await ApplyCommand.ApplyAsync(run.Agent, trial, dryRun: true, cancellationToken);
            if (plan.Changes.FirstOrDefault(change => change.Role == role) is not { Action: "create" })
            {
                throw new HoldfastException(ErrorKind.Conflict, "role.exists", $"Role '{role}' already exists.", $"See 'holdfast role show {role}'; change it with 'holdfast apply'.");
            }

            string[] warnings = [.. (found?.Notes ?? []).Union(plan.Warnings ?? [])];
            run.Report.WarnAll(warnings);
            if (found is not null && !run.Json)
                run.Report.Line($"Probe: {(probes is [] ? "none; a hang goes unnoticed" : string.Join(", ", probes))}");
            if (run.IsDryRun)
            {
                var first = inUse is null ? "" : $"stop and disable {inUse}, and ";
                DryRun.Show(run, $"Would {first}create role {role}.");
                return;
            }

            if (inUse is not null)
            {
                if (!Confirmation.IsPossible(run, yes))
                    throw new UsageException(
                        "confirmation-required", $"This would stop and disable {inUse}.", "Add --yes.");
                Confirmation.Ask(run, yes, $"Stop and disable {inUse}, so that role {role} can run it?");
                var disabled = await run.Agent.CallAsync(ServiceApi.Disable, request!, cancellationToken);
                if (!run.Json) run.Report.Line(disabled.Message);
            }

            var applied = await ApplyCommand.ApplyAsync(run.Agent, declaration, dryRun: false, cancellationToken);
            run.Report.WarnAll([.. (applied.Warnings ?? []).Except(warnings)]);
            if (run.Get(wait)) await RoleWait.UntilAsync(run, [role], $"Creating role {role}…", run.Get(timeout), r => r?.State == "online", before: null, cancellationToken, r => RoleWatch.Overruled(r, DesiredState.Online));
            run.Report.Result(applied, _ =>
            {
                run.Report.Line($"Role {role} was created.");
                if (!run.Get(wait)) run.Report.Line($"Check its status: holdfast role show {role}");
            });

            string Declare(string? command)
            {
                var resources = new YamlMap();
                if (run.Get(address) is { } virtualAddress) resources.Add("address", ResourceYaml.Of("ip-address", new YamlMap().AddUnlessNull("address", virtualAddress).AddUnlessNull("interface", run.Get(@interface))));
                var (type, properties) = command is null
                    ? ("service", new YamlMap().AddUnlessNull("service", found?.Unit))
                    : ("process", new YamlMap().Add("command", CommandWords.Split(command)));
                if (command is null) properties.AddUnlessNull("probe-user", proposed?.User);
                else properties.AddUnlessNull("user", run.Get(user));
                if (command is not null || found is not null)
                    resources.Add(type, ResourceYaml.Of(type, properties, run.Has(address) ? ["address"] : [], probes));
                return new YamlMap().Add("roles", new YamlMap().Add(role, new YamlMap()
                    .AddUnlessEmpty("possible-owners", run.Get(possible))
                    .AddUnlessEmpty("preferred-owners", run.Get(preferred))
                    .AddUnlessNull("failback", run.Get(failback))
                    .Add("resources", resources))).ToString();
            }
        });
    }
}
