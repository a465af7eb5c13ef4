using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Nodes;

/// <summary><c>holdfast node test</c></summary>
internal static class TestNodeCommand
{
    public static Verb Create()
    {
        var node = Arguments.Node();
        return new Verb("test", "Test the connection to another node and show its round-trip time, clock offset, version and certificate expiry. Exits with 4 if it does not respond.", "holdfast node test b") { node }
            .Does(async (run, cancellationToken) =>
            {
                var answer = await run.Agent.CallAsync(NodesApi.Test.At(run.Get(node)), cancellationToken);
                run.Report.Result(answer, found =>
                {
                    run.Report.Line(found.Hint is { } hint ? $"{found.Sentence} {hint}" : found.Sentence);
                    if (found.Build is { } build) run.Report.Line($"It runs {build}{(found.Etcd is { } etcd ? $" with etcd {etcd}" : "")}; its clock is {Math.Abs(found.ClockAheadMs ?? 0):0.#} ms {(found.ClockAheadMs < 0 ? "behind" : "ahead")}.");
                    foreach (var certificate in found.Certificates) run.Report.Line($"Certificate {certificate.Kind} is valid until {Phrases.Instant(certificate.Expires)}{(certificate.Trouble is { } trouble ? $"; it could not be renewed: {trouble}" : ".")}");
                });
                return (int)(answer.Works ? ExitCode.Ok : ExitCode.Conflict);
            });
    }
}
