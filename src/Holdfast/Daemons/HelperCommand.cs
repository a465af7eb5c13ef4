using System.CommandLine;
using Holdfast.Agent.Rehearsals;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Helpers;
using Holdfast.Workers.DisasterRecovery;
using Holdfast.Workers.Machines;
using Holdfast.Workers.Postgres;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Daemons;

/// <summary><c>holdfast helper NAME SOCKET</c></summary>
internal static class HelperCommand
{
    /// <summary>Gets the groups of handlers. They are created in turn, so that a helper loads little beyond its own.</summary>
    public static IEnumerable<HelperHandler> Handlers =>
        new Func<HelperHandler[]>[]
        {
            MemberSteps.Handlers,
            MemberSeeder.Handlers,
            VolumeWriter.Handlers,
            RehearsalEntry.Handlers,
            VaultListings.Handlers,
            VolumeListing.Handlers,
            Workers.Databases.ReplayRiskProbe.Handlers,
            Workers.Jobs.SourceMeasurement.Handlers,
            RestorePreviews.Handlers,
            MaintenancePreviews.Handlers,
            Workers.Jobs.RetentionCalls.Handlers,
            VaultChanges.Handlers,
            SnapshotChanges.Handlers,
            PlanningQueries.Handlers,
            ManagementEntry.HelperHandlers,
        }.SelectMany(group => group());

    public static Verb Create()
    {
        var name = new Argument<string>("NAME") { Description = "The call." };
        var socket = new Argument<string>("SOCKET") { Description = "Where the agent waits with the request." };
        var verb = new Verb(
            HelperHandler.Command,
            "Serve one request of the agent (internal).",
            "holdfast helper --help"
        )
        {
            name,
            socket,
        };
        verb.Hidden = true;
        return verb.Does((run, stop) => Find(run.Get(name)).ServeAsync(run.Get(socket), run.Surroundings.Time, stop));
    }

    private static HelperHandler Find(string name) =>
        Handlers.FirstOrDefault(handler => handler.Name == name)
        ?? throw new HoldfastException(
            ErrorKind.Invalid,
            "helper.unknown",
            $"This version has no helper '{name}'.",
            "Restart the agent if Holdfast was upgraded."
        );
}
