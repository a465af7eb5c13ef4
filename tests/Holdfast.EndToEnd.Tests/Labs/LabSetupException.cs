namespace Holdfast.EndToEnd.Tests.Labs;

/// <summary>A fixture could not create its cluster, so no test has checked anything.</summary>
public sealed class LabSetupException(Exception cause)
    : Exception($"The lab cluster could not be created: {cause.Message}", cause);
