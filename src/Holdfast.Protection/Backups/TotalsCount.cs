using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>Counts what there is to back up, for the estimate of what is left; errors are the backup's own to report.</summary>
internal sealed class TotalsCount(BackupRequest request, BackupMeter meter)
{
    public void Run(CancellationToken cancellationToken)
    {
        var walk = new SourceWalk(
            request.Filter, file => meter.AddToTotal(file.Type == NodeType.File ? (long)file.Size : 0),
            cancellationToken);
        foreach (var source in request.Sources)
        {
            if (cancellationToken.IsCancellationRequested) return;
            walk.Run(source);
        }

        meter.KnowTotals();
    }
}
