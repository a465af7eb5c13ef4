namespace Holdfast.DisasterRecovery.Tests.Steps;

internal sealed class SimulatedCrashException(string point) : Exception($"The recovery crashed after {point}.");
