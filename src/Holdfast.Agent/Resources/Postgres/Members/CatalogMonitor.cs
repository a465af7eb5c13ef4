using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Repeats a member's catalog survey beside its keeper. A failed survey keeps the last findings.</summary>
internal sealed class CatalogMonitor(TimeProvider time)
{
    private const int LeastSeconds = 10;

    // Without new WAL, only the node's packages can have changed.
    private const int IdleFactor = 6;

    private Task<(CatalogFindings Findings, int Databases)>? _survey;
    private (long At, long Lsn)? _last;
    private int _databases;

    public CatalogFindings? Findings { get; private set; }

    public void Observe(IPostgresServer server, ServerSample sample, CancellationToken cancellationToken)
    {
        if (_survey is { IsCompleted: false })
            return;
        if (_survey is { IsCompletedSuccessfully: true })
            (Findings, _databases) = _survey.Result;
        _survey = null;

        var lsn = sample.ReplayLsn ?? sample.Position.Lsn;
        var isIdle = lsn == _last?.Lsn && Findings is { Missing.IsEmpty: true };
        var interval = TimeSpan.FromSeconds(Math.Max(LeastSeconds, _databases) * (isIdle ? IdleFactor : 1));
        if (_last is { } last && time.GetElapsedTime(last.At) < interval)
            return;
        (_last, _survey) = ((time.GetTimestamp(), lsn), server.SurveyAsync(cancellationToken));
    }
}
