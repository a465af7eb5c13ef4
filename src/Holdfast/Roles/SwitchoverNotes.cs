using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Roles;

/// <summary>What <c>role move --wait</c> says about a database besides its new primary.</summary>
internal static class SwitchoverNotes
{
    public static Task<ReplicatedDatabase> FindDatabaseAsync(
        Invocation run,
        string name,
        CancellationToken cancellationToken
    ) => run.Agent.CallAsync(ReplicatedDatabaseApi.Get.At(name), cancellationToken);

    /// <param name="before">The status before the move.</param>
    /// <returns>Sentences, each after a space.</returns>
    public static async Task<string> DescribeAsync(
        Invocation run,
        ReplicatedDatabase before,
        CancellationToken cancellationToken
    ) => Describe(before, await FindDatabaseAsync(run, before.Name, cancellationToken));

    public static string Describe(ReplicatedDatabase before, ReplicatedDatabase after)
    {
        if (after.Promotions is not [var last, ..] || last.Timeline == before.Timeline)
            return "";

        var crash =
            last.Kind == PromotionKind.Switchover
                ? ""
                : $" The former primary did not stop cleanly, or no standby confirmed its stop, so it was treated as crashed"
                    + $"{(last.MayHaveLostCommits ? "" : ". No acknowledged commit was lost")}; see 'holdfast events --role {after.Name}'.";
        return crash + string.Concat(before.LostAtPromotion.Select(loss => $" {loss}"));
    }
}
