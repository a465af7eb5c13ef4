using System.CommandLine;
using System.CommandLine.Parsing;
using Holdfast.Agent.Declarations;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Declarations;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Workers.Recoveries.InstantRestores;

namespace Holdfast.Cli.Roles.InstantRestores;

/// <summary><c>--role</c>: hands an instant restore to a role, so that it continues after a failover.</summary>
internal sealed class RoleOptions
{
    // The resource has no keys for these, and ignoring them would restore something else than was asked for.
    private static readonly string[] Unsupported =
    [
        "--foreground",
        "--name",
        "--pause",
        "--on-demand",
        "--dry-run",
        "--limit-download",
        "--include",
        "--iinclude",
        "--exclude",
        "--iexclude",
        "--verify",
        "--overwrite",
        "--no-lock",
        "--delete",
        "--no-sparse",
        "--inside",
    ];

    private readonly Option<string?> _role = Arguments.Text(
        "--role",
        "With --instant: run the restore in this role, so that it continues after a failover.",
        "ROLE"
    );
    private readonly Option<string?> _disk = Arguments.Text(
        "--disk",
        "Create the role with this shared disk, mounted at the parent of --target.",
        "DEVICE"
    );
    private readonly Option<string?> _fence = Arguments.Text(
        "--fence",
        "With --disk: how a lost owner is fenced: reservation, operator, power or lease.",
        "METHOD"
    );
    private readonly Option<string?> _address = Arguments.Text(
        "--address",
        "With --disk: a virtual address that follows the role.",
        "ADDRESS/PREFIX"
    );
    private readonly DurationOption _timeout = new(
        "--timeout",
        "With --role: how long to wait for the role before giving up with exit code 7.",
        TimeSpan.FromMinutes(5)
    );

    public Verb AddTo(Verb command)
    {
        foreach (var option in (ReadOnlySpan<Option>)[_role, _disk, _fence, _address, _timeout])
            command.Add(option);
        return command;
    }

    /// <summary>Validates these options, and returns whether the restore is for a role.</summary>
    public bool IsSet(Invocation run)
    {
        var given = run
            .Parsed.CommandResult.Children.OfType<OptionResult>()
            .Where(result => !result.Implicit)
            .Select(result => result.Option.Name)
            .ToHashSet();
        Require(_role, "--instant");
        Require(_disk, _role.Name);
        Require(_timeout, _role.Name);
        Require(_fence, _disk.Name);
        Require(_address, _disk.Name);
        if (run.Has(_role) && Unsupported.FirstOrDefault(given.Contains) is { } other)
            throw new UsageException("option-conflict", $"--role cannot be combined with {other}.", $"Omit {other}.");
        return run.Has(_role);

        void Require(Option option, string needed)
        {
            if (run.Has(option) && !given.Contains(needed))
                throw new UsageException("option-alone", $"{option.Name} requires {needed}.", $"Add {needed}.");
        }
    }

    /// <summary>Creates or changes the role, and waits until it is online.</summary>
    public async Task DeclareAsync(Invocation run, RoleRestore restore, CancellationToken cancellationToken)
    {
        var name = EntityName.Require(run.Get(_role)!, "role");
        var cluster = await run.Agent.CallAsync(ClusterApi.Get, cancellationToken);
        var present = cluster.Roles.FirstOrDefault(role => role.Name == name);
        var before = run.Get(_disk) is { } device
            ? NewRole(run, name, present, device, restore.Target)
            : await ReadRoleAsync(run, name, present, cluster.AnsweredBy, cancellationToken);
        var role = RoleRestorePlanner.Add(before, restore);
        if (present is not null)
            RoleRestorePlanner.RequireMounted(before, restore, present);
        if (HasFiles(restore.Target))
            throw NotEmpty($"The target {restore.Target} is not empty.", "Move its contents away, or choose another.");

        var yaml = DeclarationWriter.Write(role);
        var applied = await ApplyCommand.ApplyAsync(run.Agent, yaml, dryRun: false, cancellationToken);
        ChangesText.WriteDone(applied, run.Report);
        var online = await WaitAsync(run, role, cancellationToken);
        run.Report.Result(online, _ =>
        {
            run.Report.Line($"Role {name} is online on {online.Owner}, and {restore.Target} is writable.");
            foreach (var stopped in role.Resources.Where(resource => resource.Desired == DesiredState.Offline))
                run.Report.Line($"{stopped.Name} stays offline: holdfast resource online {name} {stopped.Name}");
            run.Report.Line("Follow the hydration: holdfast recovery list");
        });
    }

    private RoleSpec NewRole(Invocation run, string name, RoleSummary? present, string device, string target)
    {
        if (present is not null)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.exists",
                $"Role '{name}' already exists.",
                "Omit --disk to restore onto one of its disks, or choose another name."
            );
        }

        var mountPoint = Path.GetDirectoryName(target) ?? "/";
        if (HasFiles(mountPoint))
        {
            throw NotEmpty(
                $"--disk would be mounted at {mountPoint}, the parent of --target, and hide the files there.",
                $"Choose a target in a new directory, such as /srv/{name}/data."
            );
        }

        return RoleRestorePlanner.NewRole(new(name), device, mountPoint, run.Get(_fence), run.Get(_address));
    }

    private static async Task<RoleSpec> ReadRoleAsync(
        Invocation run,
        string name,
        RoleSummary? present,
        string thisNode,
        CancellationToken cancellationToken
    )
    {
        if (present is null)
        {
            throw new HoldfastException(
                ErrorKind.NotFound,
                "role.not-found",
                $"There is no role '{name}'.",
                "Add --disk DEVICE to create it."
            );
        }

        // Only the owner can see that the target is empty. A restore that is refused later would fail the whole role.
        if (
            present is { Desired: DesiredState.Online, Phase: not PlacementPhase.Failed, Owner: { } owner }
            && owner != thisNode
        )
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "role.elsewhere",
                $"Role '{name}' runs on {owner}, so the target cannot be checked from {thisNode}.",
                $"Run this command on {owner}. Nothing was changed."
            );
        }

        var detail = await run.Agent.CallAsync(RoleApi.Get.At(name), cancellationToken);
        var declaration = DeclarationReader.Read(detail.Declaration, $"role {name}", nodes: null);
        declaration.ThrowIfInvalid();
        return declaration.Roles.Single();
    }

    private async Task<RoleSummary> WaitAsync(Invocation run, RoleSpec role, CancellationToken cancellationToken)
    {
        var wanted = role.Resources.Where(resource => resource is { Desired: DesiredState.Online, NonCritical: false });
        RoleSummary? last = null;
        await RoleWait.UntilAsync(
            run,
            [role.Name.Value],
            $"Starting the restore in role {role.Name}…",
            run.Get(_timeout),
            now => (last = now) is not null && wanted.All(resource => IsOnline(now!, resource)),
            before: null,
            cancellationToken
        );
        return last!;

        // The role itself may still be online from before the change.
        static bool IsOnline(RoleSummary now, ResourceSpec resource) =>
            now.Resources.Any(one => one.Name == resource.Name.Value && one.State == "online");
    }

    private static bool HasFiles(string path) =>
        File.Exists(path)
        || Directory.Exists(path)
            && Directory.EnumerateFileSystemEntries(path).Any(entry => Path.GetFileName(entry) != "lost+found");

    private static HoldfastException NotEmpty(string message, string hint) =>
        new(ErrorKind.Conflict, "role.directory-not-empty", message, hint);
}
