namespace Holdfast.Workers;

/// <summary>The standard streams, variables and clock of a worker process.</summary>
internal sealed record WorkerEnvironment(
    TextReader In,
    TextWriter Out,
    TextWriter Error,
    Func<string, string?> Variable,
    TimeProvider Time
);
