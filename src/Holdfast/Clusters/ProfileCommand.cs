using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Leases;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster profile NAME</c></summary>
internal static class ProfileCommand
{
    public static Verb Create()
    {
        var name = new Argument<string>("PROFILE") { Description = $"The timing profile: {string.Join(", ", TimingProfile.All.Select(profile => profile.Name))}." };
        return new Verb("profile", "Change the timing profile (lease duration and etcd timeouts) while the cluster runs. Fails if a node measures that it is too slow for the profile. If interrupted, run it again to resume.",
            "holdfast cluster profile lan") { name }
            .Does((run, cancellationToken) => ProgressView.FollowAsync(run.Report, "Changing the timing profile…", run.Agent.FollowAsync(UpgradeApi.SetProfile.At(run.Get(name)), cancellationToken), cancellationToken));
    }
}
