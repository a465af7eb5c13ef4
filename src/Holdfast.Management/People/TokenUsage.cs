using System.Collections.Concurrent;
using Holdfast.Management.Api;
using Holdfast.Management.Link;

namespace Holdfast.Management.People;

/// <summary>When each API token was last used: exact in memory, and saved at most every 5 minutes per token.</summary>
internal sealed class TokenUsage(Documents documents)
{
    private static readonly TimeSpan Precision = TimeSpan.FromMinutes(5);
    private readonly ConcurrentDictionary<string, DateTimeOffset> _recent = [];
    private long _version;

    private TokenUsageRecord? Saved =>
        documents.Find(TokenUsageRecord.Document, ManagementJson.Default.TokenUsageRecord);

    /// <summary>Gets a number that grows with every use.</summary>
    public long Version => Volatile.Read(ref _version);

    public void Record(string id, DateTimeOffset at)
    {
        _recent[id] = at;
        Interlocked.Increment(ref _version);
    }

    public DateTimeOffset? LastUseOf(string id) => _recent.TryGetValue(id, out var at) ? at : SavedUseOf(id);

    /// <summary>Saves the times of these tokens if one of them is out of date in the store.</summary>
    public async Task SaveAsync(IReadOnlyList<string> ids, CancellationToken cancellationToken)
    {
        var used = ids.Where(id => LastUseOf(id) is not null).ToDictionary(id => id, id => LastUseOf(id)!.Value);
        if (!used.Any(use => SavedUseOf(use.Key) is not { } saved || (use.Value - saved).Duration() >= Precision))
            return;
        await documents.ChangeAsync(
            TokenUsageRecord.Document,
            ManagementJson.Default.TokenUsageRecord,
            _ => new TokenUsageRecord(Version: 1, used),
            audit: null,
            cancellationToken
        );
    }

    private DateTimeOffset? SavedUseOf(string id) =>
        Saved is { } saved && saved.LastUsed.TryGetValue(id, out var at) ? at : null;
}

/// <param name="LastUsed">By token ID.</param>
internal sealed record TokenUsageRecord(int Version, IReadOnlyDictionary<string, DateTimeOffset> LastUsed)
{
    /// <summary>A restore of the cluster configuration leaves documents alone that start with "sessions".</summary>
    public const string Document = "sessions-token-usage";
}
