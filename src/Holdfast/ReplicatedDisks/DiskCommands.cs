using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Cli.ReplicatedDisks;

/// <summary><c>holdfast disk …</c></summary>
internal static class DiskCommands
{
    private const string CreateExample = "holdfast disk create data --on a:/dev/sdb --on b:/dev/sdb";

    public static VerbGroup Create() =>
        new("disk", "Mirror local disks between two nodes with DRBD.", CreateExample, "holdfast disk status")
        {
            CreateDisk(),
            DiskStatusCommand.Create(),
            Replace(),
            Grow(),
            Verify(),
            DiskResyncCommands.Pause(),
            DiskResyncCommands.Resume(),
            DiskResyncCommands.Rate(),
            Repair(),
            Promote(),
            Delete(),
        };

    public static Argument<string> Name() => new("NAME") { Description = "The replicated disk." };

    private static Verb CreateDisk()
    {
        var (name, where) = (Name(), new DiskLocationOptions());
        var adopt = new Option<bool>("--adopt")
        {
            Description = "Mirror the unmounted file system of the first --on. Needs --metadata for both nodes.",
        };
        var type = Arguments.Text("--filesystem", "The file system to create: ext4 (the default) or xfs.", "TYPE");
        var port = new Option<int?>("--port")
        {
            Description = "The TCP port on both nodes. The default is the first free one from 7900.",
            HelpName = "PORT",
        };
        return new Verb("create", "Create a replicated disk from two blank devices.", CreateExample)
        {
            name,
            where.On,
            where.Address,
            type,
            port,
            adopt,
            where.Metadata,
        }.Does(
            async (run, stop) =>
            {
                var request = new DiskCreateRequest(
                    run.Get(name),
                    where.Read(run, 2),
                    run.Get(adopt),
                    run.Get(type),
                    run.Get(port)
                );
                run.Report.Done(await run.Agent.CallAsync(DiskApi.Create, request, stop));
            }
        );
    }

    private static Verb Grow()
    {
        var name = Name();
        return new Verb(
            "grow",
            "Grow a mounted disk and its file system after enlarging both devices.",
            "holdfast disk grow data"
        )
        {
            name,
        }.Does(
            async (run, stop) =>
            {
                run.Report.Done(await run.Agent.CallAsync(DiskApi.Grow.At(run.Get(name)), stop));
            }
        );
    }

    private static Verb Verify()
    {
        var name = Name();
        var every = Arguments.Text("--every", "Only set the interval, which is 30d at first, or never.", "INTERVAL");
        return new Verb(
            "verify",
            "Compare the two copies in the background, while the disk is in use.",
            "holdfast disk verify data",
            "holdfast disk verify data --every 7d"
        )
        {
            name,
            every,
        }.Does(
            async (run, stop) =>
                run.Report.Done(
                    run.Get(every) is { } interval
                        ? await run.Agent.CallAsync(DiskApi.Schedule.At(run.Get(name)), new(interval), stop)
                        : await run.Agent.CallAsync(DiskApi.Verify.At(run.Get(name)), stop)
                )
        );
    }

    private static Verb Replace()
    {
        var where = new DiskLocationOptions();
        return OnCopy(
            new(
                "replace",
                "Replace a node's copy with a blank device on any member, or overwrite the copy's own device.",
                "holdfast disk replace data b --on b:/dev/sdc"
            )
            {
                where.On,
                where.Address,
                where.Metadata,
            },
            () => DiskApi.Replace,
            (run, node) => new(node, where.Read(run, 1)[0])
        );
    }

    private static Verb Repair() =>
        OnCopy(
            new(
                "repair",
                "Overwrite the blocks of a node's copy that 'verify' found to differ.",
                "holdfast disk repair data b"
            ),
            () => DiskApi.Repair,
            (_, node) => new(node)
        );

    private static Verb Promote()
    {
        var force = new Option<bool>("--force") { Description = "Accept the loss. Without it, nothing is changed." };
        return OnCopy(
            new(
                "promote",
                "Use a copy that may lack acknowledged writes, when the current one is lost.",
                "holdfast disk promote data b --dry-run",
                "holdfast disk promote data b --force"
            )
            {
                force,
            },
            () => DiskApi.Promote,
            (_, node) => new(node),
            force
        );
    }

    private static Verb Delete()
    {
        var (name, yes) = (Name(), Confirmation.Option());
        return new Verb(
            "delete",
            "Stop replicating a disk that no role uses. Its devices keep their data.",
            "holdfast disk delete data"
        )
        {
            name,
            yes,
        }
            .Destructive(
                async (run, stop) =>
                    await run.Agent.CallAsync(DiskApi.Get.At(run.Get(name)), stop) is { Role: { } role }
                        ? throw new HoldfastException(
                            ErrorKind.Conflict,
                            "disk.refused",
                            $"Role {role} uses disk {run.Get(name)}.",
                            "Delete the role or change its device first."
                        )
                        : [$"Would stop replicating disk {run.Get(name)}. Its devices keep their data."]
            )
            .Does(
                async (run, stop) =>
                {
                    Confirmation.Ask(run, yes, $"Delete disk {run.Get(name)}?");
                    run.Report.Done(await run.Agent.CallAsync(DiskApi.Delete.At(run.Get(name)), stop));
                }
            );
    }

    /// <summary>Completes a command that describes its effect on one copy, asks, and then calls the agent.</summary>
    /// <param name="force">An option without which only the dry run is allowed.</param>
    private static Verb OnCopy<TRequest>(
        Verb verb,
        Func<Contract<TRequest, Done>> contract,
        Func<Invocation, string, TRequest> request,
        Option<bool>? force = null
    )
        where TRequest : class
    {
        var (name, node, yes) = (Name(), Arguments.Node(), Confirmation.Option());
        verb.Add(name);
        verb.Add(node);
        verb.Add(yes);
        return verb.Destructive(async (run, stop) => [(await CallAsync(run, dryRun: true, stop)).Message])
            .Does(
                async (run, stop) =>
                {
                    var effect = (await CallAsync(run, dryRun: true, stop)).Message;
                    if (force is not null && !run.Get(force))
                        throw new UsageException("invalid", $"This needs {force.Name}. {effect}");
                    Confirmation.Ask(run, yes, $"{effect} Continue?");
                    run.Report.Done(await CallAsync(run, dryRun: false, stop));
                }
            );

        Task<Done> CallAsync(Invocation run, bool dryRun, CancellationToken stop)
        {
            var body = request(run, NodeName.Normalize(run.Get(node)));
            return run.Agent.CallAsync(contract().At(run.Get(name)).With("dryRun", dryRun), body, stop);
        }
    }
}
