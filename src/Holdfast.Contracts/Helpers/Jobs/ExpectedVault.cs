using System.Collections.Immutable;

namespace Holdfast.Contracts.Helpers.Jobs;

/// <summary>The vaults that a worker may find at its job's <c>vault</c> (ADR 141).</summary>
/// <param name="Resource">The job's resource, as <c>holdfast resource accept-data</c> names it.</param>
/// <param name="Ids">Their short IDs; none if any vault is allowed.</param>
public sealed record ExpectedVault(string Resource, ImmutableArray<string> Ids);
