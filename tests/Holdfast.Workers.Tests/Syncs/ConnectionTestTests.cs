using System.Reflection;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Sync.Model;
using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class ConnectionTestTests
{
    [Fact]
    public async Task An_endpoint_that_cannot_lock_files_fails_the_test_of_a_locking_sync()
    {
        var spec = new SyncSpec
        {
            Mode = SyncMode.MultiWay,
            Endpoints = [],
            Locking = true,
        };
        var config = new SessionConfig("projects", spec, "127.0.0.1", Epoch: 0, [new("hq", "a", null, null)]);
        var endpoint = DispatchProxy.Create<ISyncEndpoint, EndpointOnNfs>();

        var result = await ConnectionTest.RunAsync(config, (_, _) => Task.FromResult(endpoint), CancellationToken.None);

        Assert.False(result.Passed);
        var failed = Assert.Single(Assert.Single(result.Endpoints).Checks, check => !check.Passed);
        Assert.Equal("locking", failed.Name);
        Assert.StartsWith("Files in /srv/hq cannot be locked: it is on NFS.", failed.Message, StringComparison.Ordinal);
    }

    /// <summary>Not sealed, because <see cref="DispatchProxy"/> derives from it.</summary>
    public class EndpointOnNfs : DispatchProxy
    {
        private static readonly EndpointDescription Description = new()
        {
            HostName = "a",
            MachineId = "1",
            Root = "/srv/hq",
            MountPoint = "/srv",
            Lineage = [],
            Account = "root",
            Exists = true,
            CanRead = true,
            CanWrite = true,
            LockProblem = "it is on NFS",
        };

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod?.Name switch
            {
                nameof(ISyncEndpoint.DescribeAsync) => Task.FromResult(Description),
                nameof(ISyncEndpoint.DisposeAsync) => default(ValueTask),
                var other => throw new NotSupportedException(other),
            };
    }
}
