using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>Routes calls to the handlers of a <see cref="FakeCluster"/>, with the name in the call's path.</summary>
internal sealed class FakeClusterClient(CrashInjector crashes) : IClusterClient
{
    private readonly Dictionary<string, Func<Contract, object?, object?>> _handlers = [];

    public void Query<T>(Contract<T> contract, Func<string, T> handler) =>
        _handlers.Add(contract.ToString(), (call, _) => handler(NameIn(call)));

    public void Map<TBody, T>(Contract<TBody, T> contract, Func<Contract, TBody, T> handler) =>
        _handlers.Add(contract.ToString(), (call, body) => handler(call, (TBody)body!));

    public void Command(Contract<Done> contract, Action<string> handler) =>
        Query(contract, name => Acknowledge(() => handler(name)));

    public void Command<TBody>(Contract<TBody, Done> contract, Action<string, TBody> handler) =>
        Map(contract, (call, body) => Acknowledge(() => handler(NameIn(call), body)));

    public Task<T> CallAsync<T>(Contract<T> call, CancellationToken cancellationToken) =>
        Task.FromResult((T)Dispatch(call, null)!);

    public Task<T> CallAsync<TBody, T>(Contract<TBody, T> call, TBody body, CancellationToken cancellationToken) =>
        Task.FromResult((T)Dispatch(call, body)!);

    private static string NameIn(Contract call) => call.Target.Split('/') is [_, _, var name, ..] ? name : "";

    private static Done Acknowledge(Action action)
    {
        action();
        return new("Done.");
    }

    private object? Dispatch(Contract call, object? body)
    {
        crashes.ThrowIfCrashed();
        var response = _handlers[call.ToString()](call, body);
        if (call.Changes)
            crashes.Reach($"{call.Method} {call.Target}");
        return response;
    }
}
