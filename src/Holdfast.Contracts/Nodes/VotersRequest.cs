namespace Holdfast.Contracts.Nodes;

/// <summary>Changes how the voters are chosen. What is omitted stays as it is.</summary>
/// <param name="Count"><c>auto</c>, <c>3</c>, <c>5</c> or <c>7</c>.</param>
/// <param name="ReplaceAfterSeconds">How long a voter must be down before a spare takes its vote; 60 or more.</param>
public sealed record VotersRequest(string? Count = null, double? ReplaceAfterSeconds = null);
