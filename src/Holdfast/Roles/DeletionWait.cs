using Holdfast.Agent.Declarations;
using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Roles;

/// <summary>Waits until a deleted role is gone, and its systemd services can be started by hand.</summary>
internal static class DeletionWait
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    public static async Task UntilGoneAsync(Invocation run, RoleDetail role, TimeSpan limit, CancellationToken stop)
    {
        var (name, time) = (role.Summary.Name, run.Surroundings.Time);
        var (begun, epoch) = (time.GetTimestamp(), Epoch.Parse(role.Summary.Epoch));
        await RoleWait.UntilAsync(run, [name], $"Deleting role {name}…", limit, one => one is null, epoch, stop);
        var services =
            from spec in DeclarationReader.Read(role.Declaration, name, null).Roles
            from resource in spec.Resources
            where resource.Type == "service"
            select new ServiceRequest(resource.RequiredText("service"), role.Summary.PossibleOwners);
        foreach (var service in services)
        {
            while (await FindGatesAsync(run, name, service, stop) is [_, ..] nodes)
            {
                if (time.GetElapsedTime(begun) > limit)
                    throw new WaitTimeoutException(
                        $"Role {name} is deleted, but {service.Service} cannot be started yet on "
                            + $"{string.Join(", ", nodes)}.",
                        "See 'holdfast events'."
                    );
                await Task.Delay(PollInterval, time, stop);
            }
        }

        if (!run.Json)
            run.Report.Line($"Role {name} was deleted.");
    }

    private static async Task<IReadOnlyList<string>?> FindGatesAsync(
        Invocation run,
        string role,
        ServiceRequest service,
        CancellationToken stop
    )
    {
        try
        {
            return (await run.Agent.CallAsync(ServiceApi.Inspect, service, stop)).GatedOn;
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.Unavailable)
        {
            throw new HoldfastException(
                error.Kind,
                error.Code,
                $"Role {role} is deleted, but not every node has confirmed that {service.Service} can be started by "
                    + $"hand. {error.Message}",
                "A node that is down releases the service when it returns.",
                error
            );
        }
        catch (HoldfastException error)
        {
            // The service is not installed, or belongs to another role now, so there is nothing to wait for.
            run.Report.Warn(error.Message);
            return null;
        }
    }
}
