using System.Text.Json.Serialization;
using Holdfast.Model.Items;

namespace Holdfast.Contracts.Policies;

/// <summary>The management document with the <see cref="ItemHistories"/>. Earlier releases ignore it.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase
)]
[JsonSerializable(typeof(ItemHistories))]
public sealed partial class StoredItemHistories : JsonSerializerContext
{
    public const string Document = "item-histories";
}
