using System.Collections.Immutable;

namespace Holdfast.Contracts.Policies;

/// <summary>Document <c>policies</c>.</summary>
public sealed record PoliciesRecord(ImmutableArray<Policy> Policies);
