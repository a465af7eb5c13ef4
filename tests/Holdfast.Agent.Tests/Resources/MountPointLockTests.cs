using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Resources.MountPoints;
using Holdfast.Agent.Services;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Resources;

[Collection(MountsAlone.Name)]
[Tier(Tier.Integration), Area(Area.Resources)]
public sealed class MountPointLockTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    private string Target => _directory["mounted here"];

    public void Dispose() => _directory.Dispose();

    [RootFact]
    public void A_write_fails_until_a_later_agent_no_longer_needs_the_mount_point()
    {
        Assert.Empty(Reconcile(Target));
        Assert.False(CanWrite(Target));

        Assert.Empty(new MountPointLocks(_directory.Path).Reconcile([], unlockOthers: false));
        Assert.False(CanWrite(Target));

        Assert.Empty(Reconcile());
        Assert.True(CanWrite(Target));
    }

    [RootFact]
    public void The_directory_beneath_a_mount_is_locked_and_unlocked_but_never_the_mount()
    {
        Run("mount --mkdir -t tmpfs test \"$0\"");
        Assert.Empty(Reconcile(Target));
        Assert.True(CanWrite(Target));
        Run("umount \"$0\"");
        Assert.False(CanWrite(Target));

        Run("mount -t tmpfs test \"$0\"; touch \"$0/file\"");
        Assert.Empty(Reconcile(Target));
        Assert.Empty(Reconcile());
        Run("umount \"$0\"");
        Assert.True(CanWrite(Target));
    }

    [RootFact]
    public void Files_are_named_and_stay_until_their_owner_removes_them()
    {
        Run("mkdir \"$0\"; echo invoices >\"$0/today\"; mount -t tmpfs test \"$0\"");
        Assert.Equal("today", Assert.Single(Assert.Single(Reconcile(Target)).Names));

        Run("umount \"$0\"; grep invoices \"$0/today\"; rm \"$0/today\"");
        Assert.Empty(Reconcile(Target));
        Assert.False(CanWrite(Target));

        Run("chattr -i \"$0\"; touch \"$0/late\"; chattr +i \"$0\"");
        Assert.Single(Reconcile(Target));
        Assert.True(CanWrite(Target));
    }

    [RootFact]
    public void A_symbolic_link_leads_to_the_locked_directory()
    {
        Directory.CreateSymbolicLink(Target, _directory.CreateSubdirectory("real").FullName);

        Assert.Empty(Reconcile(Target));

        Assert.False(CanWrite(_directory["real"]));
    }

    [RootFact]
    public void An_administrators_lock_stays()
    {
        Run("mkdir \"$0\"; chattr +i \"$0\"");

        Assert.Empty(Reconcile(Target));
        Assert.Empty(Reconcile());

        Assert.False(CanWrite(Target));
    }

    [RootFact]
    public void A_failure_to_lock_is_reported_and_affects_nothing_else()
    {
        Run("mount --mkdir -t ramfs test \"$0\"");

        var finding = Assert.Single(Reconcile($"{Target}/data", _directory["other"]));

        Assert.StartsWith("could not be locked", finding.Error, StringComparison.Ordinal);
        Assert.True(CanWrite($"{Target}/data"));
        Assert.False(CanWrite(_directory["other"]));
        Assert.Empty(Reconcile());
    }

    [RootTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_standby_reports_files_and_unlocks_when_the_role_or_the_node_goes(bool nodeLeaves)
    {
        var (node, time, hasLeft) = (TestRole.Node, TimeProvider.System, false);
        var used = _directory.CreateSubdirectory("used").FullName;
        await File.WriteAllTextAsync($"{used}/cron.log", "stray");
        var role = TestRole.Declared(
            $"a: {{ type: disk, device: /dev/sdy, target: '{Target}' }}\n"
                + $"b: {{ type: disk, device: /dev/sdz, target: '{used}' }}"
        );
        await using var store = new MemoryClusterStore();
        await using var journal = new EventJournal(null, NodeClock.Instance, time, NullLogger<EventJournal>.Instance);
        var feed = new ClusterFeed(store, NodeClock.Instance, time);
        var reporter = new ServiceReporter(node, new(store), feed, journal);
        var monitor = new MountPointMonitor(
            node,
            feed,
            new(_directory.Path),
            reporter.PublishMountPointsAsync,
            () => hasLeft,
            journal,
            time
        );
        await DeclareAsync(role with { PossibleOwners = [node] });
        await reporter.PublishServicesAsync(new([new("web", "Of a service.", "")]), default);
        await feed.RefreshAsync(default);

        using var stop = new CancellationTokenSource();
        var running = Task.WhenAll(feed.RunAsync(stop.Token), monitor.RunAsync(stop.Token));
        try
        {
            await Wait.UntilAsync(() => Problems().Count == 2, "the files are reported", TimeSpan.FromSeconds(30));
            Assert.Contains("local files on node a: cron.log.", Problems()[1].Message, StringComparison.Ordinal);
            Assert.False(CanWrite(Target));
            await reporter.PublishServicesAsync(new([]), default);
            await feed.RefreshAsync(default);
            Assert.Equal(ServiceProblem.MountPoint, Assert.Single(Problems()).Kind);

            hasLeft = nodeLeaves;
            await DeclareAsync(role with { PossibleOwners = [nodeLeaves ? node : new("b")] });

            await Wait.UntilAsync(() => CanWrite(Target), "it is unlocked", TimeSpan.FromSeconds(30));
            await Wait.UntilAsync(() => nodeLeaves || Problems() is [], "the report ends", TimeSpan.FromSeconds(30));
        }
        finally
        {
            await stop.CancelAsync();
            Assert.True(await Record.ExceptionAsync(() => running) is null or OperationCanceledException);
        }

        List<ServiceProblem> Problems() => [.. feed.Current!.View.Services[node].Value.Problems];

        async Task DeclareAsync(RoleSpec spec)
        {
            StoreWrite write = new(
                RegistryKeys.Role(spec.Name),
                RegistryJson.Encode(spec, RegistryJson.Default.RoleSpec)
            );
            await store.CommitAsync(new([], [write]), default);
            await feed.RefreshAsync(default);
        }
    }

    private static bool CanWrite(string directory)
    {
        try
        {
            Directory.CreateDirectory($"{directory}/probe").Delete();
            return true;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Each call is that of a new agent, which knows only the state directory.</summary>
    private List<MountPointFinding> Reconcile(params string[] paths) =>
        new MountPointLocks(_directory.Path).Reconcile(paths, unlockOthers: true);

    private void Run(string script) => TestProcess.Run("sh", "-ec", script, Target).Succeeded();
}
