using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Holdfast.Management.Repository;

/// <summary>What is kept as JSON in a column, because nobody asks for a part of it.</summary>
[JsonSerializable(typeof(Dictionary<string, long>))]
[JsonSerializable(typeof(ImmutableSortedDictionary<string, long>))]
[JsonSerializable(typeof(ImmutableArray<string>))]
[JsonSerializable(typeof(Rows.CatalogFacts))]
internal sealed partial class StoredJson : JsonSerializerContext;
