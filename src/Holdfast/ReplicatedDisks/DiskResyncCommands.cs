using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Cli.ReplicatedDisks;

/// <summary><c>holdfast disk pause</c>, <c>resume</c> and <c>rate</c></summary>
internal static class DiskResyncCommands
{
    public static Verb Pause() =>
        OnDisk(new("pause", "Pause the resync of an outdated copy.", "holdfast disk pause data"), () => DiskApi.Pause);

    public static Verb Resume() =>
        OnDisk(new("resume", "Continue a paused or failed resync now.", "holdfast disk resume data"), () =>
            DiskApi.Resume
        );

    public static Verb Rate()
    {
        var name = DiskCommands.Name();
        var rate = new Argument<string>("RATE") { Description = "The most bytes per second, or default for 100MiB." };
        return new Verb("rate", "Set how fast a resync or a comparison may run.", "holdfast disk rate data 500MiB")
        {
            name,
            rate,
        }.Does(
            async (run, stop) =>
                run.Report.Done(await run.Agent.CallAsync(DiskApi.SetRate.At(run.Get(name)), new(run.Get(rate)), stop))
        );
    }

    private static Verb OnDisk(Verb verb, Func<Contract<Done>> contract)
    {
        var name = DiskCommands.Name();
        verb.Add(name);
        return verb.Does(
            async (run, stop) => run.Report.Done(await run.Agent.CallAsync(contract().At(run.Get(name)), stop))
        );
    }
}
