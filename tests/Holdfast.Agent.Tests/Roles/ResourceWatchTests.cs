using System.Threading.Channels;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Probes;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Roles;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Leash.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Roles;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ResourceWatchTests
{
    [Fact]
    public async Task That_nobody_could_look_at_a_resource_is_no_failure_of_it()
    {
        var looks = 0;
        var resource = new LookedAt(() => ++looks switch
        {
            1 => throw new IOException("Too many open files"),
            2 => null,
            3 => throw new System.Net.Sockets.SocketException((int)System.Net.Sockets.SocketError.TooManyOpenSockets),
            _ => "it is gone",
        });
        var role = TestRole.Of("{ type: process, command: sleep 1 }");
        await using var leash = new FakeLeash();
        await using var journal = new EventJournal(null, NodeClock.Instance, TimeProvider.System, NullLogger<EventJournal>.Instance);
        using var probes = new ProbeRunner(TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var context = new RoleRunContext(TestRole.Node, leash, LonelyPeers.Instance, probes, "/var/log/holdfast", NodeClock.Instance, TimeProvider.System, journal, NullLogger.Instance);
        var (inputs, machine) = (Channel.CreateUnbounded<RoleInput>(), RoleMachine.For(role));
        var watch = new ResourceWatch(context, new Warrant(role.Name.Value, 1, new RoleEpoch(1, 1)), inputs.Writer, () => machine);

        var run = new ResourceRun(role.Resources[0], resource, stop.Token);
        Assert.True(await watch.WatchAsync(run, CancellationToken.None, run.Stop.Token));

        Assert.Equal(4, looks);
        Assert.True(inputs.Reader.TryRead(out var first));
        Assert.Equal(new RoleInput.Failed(role.Resources[0].Name, "it is gone"), first);
        Assert.Contains("Too many open files", Assert.Single(journal.Last(10)).Message, StringComparison.Ordinal); // And nobody is told of it again and again.
    }

    private sealed class LookedAt(Func<string?> look) : IResource
    {
        public TimeSpan? CheckInterval => TimeSpan.FromMilliseconds(1);

        public Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken) => Task.FromResult(true);

        public Task OnlineAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task OfflineAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task<string?> CheckAsync(CancellationToken cancellationToken) => Task.FromResult(look());
    }
}
