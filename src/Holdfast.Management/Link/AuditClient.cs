using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Link;

/// <summary>Writes the audit entries that belong to no change of a document. A request never fails for them.</summary>
internal sealed partial class AuditClient(AgentLink agent, ILogger<AuditClient> logger)
{
    public Task RecordAsync(DocumentAudit entry) => SendAsync(DocumentApi.Audit, entry);

    /// <summary>Records a failed sign-in or a refused request. The agent counts repetitions in one entry.</summary>
    public Task RecordRefusalAsync(DocumentAudit entry, HoldfastException refusal) =>
        SendAsync(DocumentApi.AuditRefusal, entry with { Outcome = $"refused ({refusal.Code})" });

    private async Task SendAsync(Contract<DocumentAudit, Done> call, DocumentAudit entry)
    {
        try
        {
            await agent.CallAsync(call, entry, CancellationToken.None);
        }
        catch (HoldfastException error)
        {
            LogLost(logger, entry.Who, entry.What, error.Message);
        }
    }

    [LoggerMessage(6803, LogLevel.Warning, "Cannot audit '{Who}: {What}': {Reason}")]
    private static partial void LogLost(ILogger logger, string who, string what, string reason);
}
