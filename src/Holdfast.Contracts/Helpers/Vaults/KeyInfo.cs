using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>A vault, as <c>--json</c> shows it.</summary>
public sealed record CreatedVault(string Id, string Location, int Version, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Warning = null);

/// <summary>A key of a vault, as <c>--json</c> shows it.</summary>
public sealed record VaultKeyLine(string Id, string User, string Host, [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] DateTimeOffset? Created, bool Current);

/// <summary>A key that was added or removed, as <c>--json</c> shows it.</summary>
public sealed record VaultKeyChange(string Change, string Id);
