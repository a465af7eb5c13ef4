using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster status</c></summary>
internal static class StatusCommand
{
    public static Verb Create() => new Verb("status", "Show nodes, roles and warnings.", "holdfast cluster status", "holdfast cluster status --json")
        .Does((run, cancellationToken) => run.ShowAsync(ClusterApi.Get.With("output", true), status => StatusText.Write(status, run.Report), cancellationToken));
}
