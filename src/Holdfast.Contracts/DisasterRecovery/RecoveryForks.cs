using Holdfast.Cluster.Settings;
using Holdfast.Model.Points;

namespace Holdfast.Contracts.DisasterRecovery;

/// <summary>Describes the cluster's records of forks to the protection model.</summary>
public static class RecoveryForks
{
    public static ForkHistory ToHistory(this IReadOnlyList<RecoveryFork>? records) =>
        new(from record in records ?? [] from item in record.Items select new Fork(item, record.Point, record.At));
}
