namespace Holdfast.Contracts.Alerts;

/// <summary>POST /api/v1/alerts/{id}/acknowledge</summary>
public sealed record AlertComment(string? Comment = null);

/// <summary>POST /api/v1/mutes</summary>
/// <param name="Subject">What: <c>node:a</c>, <c>role:shop</c>, <c>job:nightly</c>, <c>cluster</c> …</param>
/// <param name="Until">Until when.</param>
public sealed record MuteAsked(string Subject, DateTimeOffset Until, string? Reason = null);
