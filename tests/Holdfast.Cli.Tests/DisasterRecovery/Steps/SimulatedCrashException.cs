namespace Holdfast.Cli.Tests.DisasterRecovery.Steps;

internal sealed class SimulatedCrashException(string point) : Exception($"The recovery crashed after {point}.");
