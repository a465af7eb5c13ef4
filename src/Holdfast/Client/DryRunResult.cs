namespace Holdfast.Cli.Client;

/// <summary>What a command would do, one sentence per effect.</summary>
internal sealed record DryRunResult(bool DryRun, IReadOnlyList<string> Effects);
