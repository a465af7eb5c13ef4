namespace Holdfast.Contracts.Databases;

/// <summary>How to connect as a database's administrator.</summary>
/// <param name="ConnectionString">A libpq connection string that reaches the primary, without the password.</param>
/// <param name="CaCertificate">The PEM certificate that signs the members' certificates, and during a rotation the next one.</param>
public sealed record DatabaseCredentials(string User, string Password, string ConnectionString, string CaCertificate)
{
    public const string AdminUser = "holdfast_admin";

    /// <summary>Gets whether a rotation of the certificates has begun and is not finished.</summary>
    public bool IsRotating { get; init; }

    public override string ToString() => nameof(DatabaseCredentials);
}

/// <summary>What a forced promotion would do.</summary>
/// <param name="CanForce">Whether it can be forced now.</param>
/// <param name="LostBytes">The WAL known to be lost; null if unknown. Later commits may be lost too.</param>
/// <param name="Explanation">The loss, or why it cannot or need not be forced.</param>
public sealed record PromotionPreview(string Database, string Node, bool CanForce, long? LostBytes, string Explanation);
