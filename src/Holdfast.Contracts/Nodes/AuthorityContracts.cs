namespace Holdfast.Contracts.Nodes;

/// <summary>GET /v1/authority: who signs the cluster's certificates. POST /v1/authority/replace replaces it, or goes on with that, as a stream of <see cref="ProgressLine"/>.</summary>
/// <param name="Present">The one that signs.</param>
/// <param name="Next">The one that will sign as soon as every node trusts it; null when none will.</param>
/// <param name="Former">The one that signed before, and is trusted until no node shows a certificate of it; null when there is none.</param>
/// <param name="Behind">The nodes that have still to follow.</param>
public sealed record AuthorityStatus(AuthorityInfo Present, AuthorityInfo? Next, AuthorityInfo? Former, IReadOnlyList<string> Behind);

/// <summary>A certificate authority.</summary>
/// <param name="Fingerprint">SHA-256 of its certificate, in hexadecimal.</param>
/// <param name="Since">From when it is good.</param>
/// <param name="Expires">Until when.</param>
public sealed record AuthorityInfo(string Fingerprint, DateTimeOffset Since, DateTimeOffset Expires);
