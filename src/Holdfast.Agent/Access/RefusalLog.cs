using System.Threading.Channels;
using Holdfast.Agent.Local;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Access;

/// <summary>
/// Audits refusals. The store has one record for each entry of the tally, with its current count. The journal cannot be
/// rewritten, so it gets the first refusal at once, and the count when the period ends.
/// </summary>
internal sealed class RefusalLog(LocalNode local, AuditTrail trail, TimeProvider time)
{
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(1);

    private readonly RefusalTally _tally = new();
    private readonly Channel<bool> _begun = Channel.CreateBounded<bool>(1);

    /// <summary>Returns whether it is the first of its kind in this period.</summary>
    public bool Add(DocumentAudit refusal)
    {
        var (who, from, what, outcome) = refusal;
        if (_tally.Count(new(time.GetUtcNow(), who, from, local.Name.Value, what, outcome)) is not { } first)
            return false;
        trail.AddToJournal(first);
        _begun.Writer.TryWrite(true);
        return true;
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_tally.IsEmpty)
                await _begun.Reader.ReadAsync(cancellationToken);
            var closed = _tally.Close(time.GetUtcNow());
            foreach (var entry in closed.Where(entry => entry.Count > 1))
                trail.AddToJournal(entry.Record);
            foreach (var entry in closed.Where(entry => !entry.IsSaved).Concat(_tally.TakeUnsaved()))
                await AuditTrail.SaveRefusalsAsync(local, entry.Key, entry.Record, cancellationToken);
            await Task.Delay(SaveInterval, time, cancellationToken);
        }
    }
}
