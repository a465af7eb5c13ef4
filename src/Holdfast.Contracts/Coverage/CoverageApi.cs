using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Coverage;

/// <summary>The operations on backup coverage.</summary>
public static class CoverageApi
{
    private static readonly ApiGroup Group = new(ApiArea.Policies, ApiServers.Rest);

    public static Contract<CoverageReport> Get =>
        new(Group, "/coverage", "Lists everything that holds data, with its restore points and gaps.");

    public static Contract<ItemDetail> GetItem =>
        new(Group, "/coverage/item", "Shows one item's verdict and its restore points in each vault.")
        {
            Query =
            [
                ("id", "The item's ID in the coverage report, or its key in a policy. Required."),
                ("before", "Only restore points before this time."),
            ],
        };

    public static Contract<AcceptGapRequest, Done> Accept =>
        new(Group, "POST /coverage/accept", Configures, [], "Accepts the current gaps of an item.");

    public static Contract<WithdrawAcceptanceRequest, Done> Withdraw =>
        new(Group, "POST /coverage/withdraw", Controls, [], "Withdraws the acceptance of an item's gaps.");

    public static Contract<ProtectItemRequest, ProtectItemResult> Protect =>
        new(Group, "POST /coverage/protect", Configures, [], "Creates a daily backup policy for an item.");
}
