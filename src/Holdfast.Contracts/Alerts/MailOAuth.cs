namespace Holdfast.Contracts.Alerts;

/// <summary>An OAuth 2 client that gets access tokens for SMTP with the client credentials grant.</summary>
public sealed record MailOAuth
{
    public required string TokenUrl { get; init; }

    public required string ClientId { get; init; }

    /// <summary>Gets the scope to request; null for the provider's default.</summary>
    public string? Scope { get; init; }
}
