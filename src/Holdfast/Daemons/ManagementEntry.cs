using System.Runtime.CompilerServices;
using Holdfast.Agent.Declarations;
using Holdfast.Cli.Tracing;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers;
using Holdfast.Hosting;
using Holdfast.Management.Alerts;
using Holdfast.Management.Hosting;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Daemons;

/// <summary>The one line at which the command line hands over to the management service.</summary>
internal static class ManagementEntry
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static HelperHandler[] HelperHandlers() => OutageNotifier.Handlers();

    // Apart, so that no other command loads ASP.NET Core.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static async Task RunAsync(string stateDirectory, string runDirectory, string epoch, string node, string? databaseFile, TimeProvider time, CancellationToken cancellationToken)
    {
        using var traces = TraceExport.Begin("holdfast-management", Environment.GetEnvironmentVariable);
        await ManagementHost.RunAsync(
            new ManagementOptions
            {
                StateDirectory = stateDirectory,
                RunDirectory = runDirectory,
                Epoch = Epoch.Parse(epoch),
                Node = node,
                ConsoleDirectory = ConsoleFiles.InstalledDirectory,
                Database = databaseFile is null ? null : (await File.ReadAllTextAsync(databaseFile, cancellationToken)).Trim(),
            },
            new DeclarationSchema(JobWorkers.Validate), time, cancellationToken);
    }
}
