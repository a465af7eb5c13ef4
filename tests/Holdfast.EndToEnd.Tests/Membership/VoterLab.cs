using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;

namespace Holdfast.EndToEnd.Tests.Membership;

/// <summary>The steps that the tests of changing voters share.</summary>
internal static class VoterLab
{
    /// <summary>Waits until exactly these nodes vote, as etcd reports it, and all of them work.</summary>
    public static Task VotersAsync(this ClusterFixture lab, LabHost asked, string names) =>
        lab.UntilAsync(
            async () =>
                await asked.LookAsync("cluster") is { } status
                && VotersIn(status) == names
                && status.GetProperty("quorum").Number("voters") == names.Length
                && status.GetProperty("quorum").Number("working") == names.Length,
            $"the voters are {names}"
        );

    public static string VotersIn(JsonElement status) =>
        string.Concat(
            from node in status.GetProperty("nodes").EnumerateArray()
            where node.GetProperty("voter").GetBoolean()
            select node.Text("name")
        );

    public static Task UpAsync(this ClusterFixture lab, LabHost host) =>
        lab.UntilAsync(
            async () => (await host.LookAsync("agent"))?.Text("state") == "member",
            $"{host.Name} has a lease"
        );

    public static Task WithoutMemberAsync(this ClusterFixture lab, LabHost host) =>
        lab.UntilAsync(
            async () =>
                host.Find(ProductProcess.Etcd).Count == 0
                && (await host.RunAsync(["test", "-d", "/var/lib/holdfast/etcd/member"], ClusterFixture.Limit)).ExitCode
                    != 0,
            $"{host.Name} has discarded its etcd member"
        );

    public static Task SaysAsync(this ClusterFixture lab, LabHost host, string text) =>
        lab.UntilAsync(
            async () =>
                (await lab.Cluster.TryCommandAsync(host, "cluster", "status", "--json")).Output.Contains(
                    text,
                    StringComparison.Ordinal
                ),
            $"the status on {host.Name} says: {text}"
        );
}
