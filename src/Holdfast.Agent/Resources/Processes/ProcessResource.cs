using Holdfast.Configuration;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Processes;

/// <summary>A program under the leash. Its exit is seen by the leash at once, so it has no check of its own.</summary>
/// <param name="context">The resource.</param>
/// <param name="tag">What it is known by to the next agent.</param>
/// <param name="command">The program and its arguments, told when it is started.</param>
/// <param name="prepare">Runs before each start, and returns further variables as <c>NAME=value</c>.</param>
internal sealed class ProcessResource(ResourceContext context, string tag, Func<IEnumerable<string>> command, Func<CancellationToken, Task<string[]>>? prepare = null) : IResource
{
    public TimeSpan? CheckInterval => null;

    public int ProcessId { get; private set; }

    public Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken)
    {
        if (context.Started(held, tag)) ProcessId = held.ProcessId;
        return Task.FromResult(ProcessId > 0);
    }

    public async Task OnlineAsync(CancellationToken cancellationToken)
    {
        await context.VerifyDataAsync(cancellationToken);
        var runAs = await RunAs.OpenAsync(context.Resource, context.Node, context.Secrets, cancellationToken);
        ProcessId = await context.Leash.StartAsync(new StartRequest
        {
            Unit = context.Unit,
            Warrant = context.Warrant,
            Command = [.. command()],
            Environment = prepare is null ? runAs.Environment : [.. runAs.Environment, .. await prepare(cancellationToken)],
            User = runAs.User,
            Directory = runAs.Directory,
            LogFile = ProgramLog.Of(context.LogDirectory, context.Role.Name, context.Resource.Name),
            Tag = tag,
            HostName = Names.ComputerName.Of(context.Role, context.Resource),
        }, cancellationToken).AsEffectOf("start-failed", $"{context.Unit} could not be started");
    }

    public Task OfflineAsync(CancellationToken cancellationToken)
    {
        var signal = context.Resource.Text("stop-signal") is { } name && SignalNames.TryParse(name, out var number) ? number : SignalNames.Terminate;
        return context.Leash.StopAsync(context.Unit, signal, context.Resource.StopTimeout, cancellationToken)
            .AsEffectOf("stop-failed", $"{context.Unit} could not be stopped");
    }

    public Task<string?> CheckAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);
}
