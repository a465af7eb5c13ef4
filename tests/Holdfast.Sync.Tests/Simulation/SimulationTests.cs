using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;

namespace Holdfast.Sync.Tests.Simulation;

/// <summary>Three endpoints under random edits, chmods, renames, deletions, partitions, crashes and lost indexes.</summary>
[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class SimulationTests
{
    private static readonly long[] Sizes = [10, 10, 5000, 9 << 20];

    [Theory]
    [InlineData(SyncRule.MultiWay, 200)]
    [InlineData(SyncRule.Mirror, 50)]
    public void The_trees_converge_and_only_users_destroy_versions(SyncRule rule, int seeds)
    {
        var (conflicts, renames) = (0L, 0L);
        for (var seed = 1; seed <= seeds * (Tier.IsLong ? 20 : 1); seed++)
        {
            using var sync = new SimulatedSync(rule, endpoints: 3, seed);
            sync.Options = sync.Options with
            {
                Brake = new() { Enabled = false, DeletionDelay = TimeSpan.FromMilliseconds(100) },
                OnAction = action =>
                {
                    conflicts += action.Kind == SyncActionKind.Conflict ? 1 : 0;
                    renames += action.Kind == SyncActionKind.Rename ? 1 : 0;
                },
            };
            try
            {
                var campaign = new Campaign(sync);
                if (seed % 3 == 0)
                    campaign.StartAsCopy();
                campaign.Run(endsWatching: seed % 2 == 0);
            }
            catch (Exception exception)
            {
                throw new InvalidOperationException($"Seed {seed} failed.", exception);
            }
        }

        Assert.NotEqual(0, renames);
        Assert.Equal(rule == SyncRule.MultiWay, conflicts > 0);
    }

    private sealed class Campaign(SimulatedSync sync)
    {
        private readonly Random _random = sync.Scheduler.Random;

        // Contents that a user wrote and that no user has overwritten or deleted since.
        private readonly HashSet<int> _wanted = [];

        public void StartAsCopy()
        {
            var options = sync.Options;
            sync.Options = options with { Rule = SyncRule.Copy };
            for (var run = 0; run < 3; run++)
            {
                for (var i = 0; i < 5; i++)
                    Edit(sync.A);
                sync.RunOnce();
            }

            sync.Options = options;
        }

        public void Run(bool endsWatching)
        {
            foreach (var tree in sync.Trees)
                tree.CrashRate = 0.01;
            for (var i = 0; i < 8; i++)
                RunSessionUnderFaults();

            // A session that is already running has to converge from its cursors and pending paths alone.
            if (endsWatching)
                sync.Watch();
            for (var i = 0; i < 300; i++)
                StepUnderFaults();
            foreach (var tree in sync.Trees)
            {
                (tree.IsOffline, tree.CrashRate) = (false, 0);
                tree.Scan();
            }

            if (endsWatching)
                sync.Wait(70);
            else
                Assert.Equal(0, sync.RunOnce().FailedPaths);

            Assert.Equal(sync.A.List(), sync.B.List());
            Assert.Equal(sync.A.List(), sync.C.List());
            AssertNothingIsLost();
            Assert.Equal(0, sync.RunOnce().Totals.Changes);
        }

        private void RunSessionUnderFaults()
        {
            for (var i = _random.Next(6); i > 0; i--)
                Edit(Pick(sync.Trees));

            using var crash = new CancellationTokenSource();
            var session = new SyncSession(sync.Options);
            var running = _random.Next(3) switch
            {
                0 => session.RunAsync(crash.Token),
                1 => session.CatchUpAsync(crash.Token),
                _ => session.WatchAsync(crash.Token),
            };
            for (var i = _random.Next(1500); i > 0 && !running.IsCompleted; i--)
                StepUnderFaults();

            crash.Cancel();
            sync.Scheduler.RunUntil(() => running.IsCompleted);
            if (
                running.Exception?.InnerException
                is { } error
                    and not HoldfastException { Code: "sync.root-unavailable" }
            )
                throw new InvalidOperationException("The session failed.", error);
            AssertNothingIsLost();
        }

        private void StepUnderFaults()
        {
            sync.Scheduler.Step();
            var tree = Pick(sync.Trees);
            switch (_random.Next(3000))
            {
                case < 30:
                    Edit(tree);
                    break;
                case < 90:
                    tree.ScanAround([RandomPath()]);
                    break;
                case < 92:
                    tree.IsOffline = true;
                    tree.Crash();
                    break;
                case < 97:
                    tree.IsOffline = false;
                    break;
                case < 99:
                    tree.Crash();
                    break;
                case 99:
                    tree.LoseIndex();
                    break;
            }
        }

        private void Edit(MemoryTree tree)
        {
            var existing = tree.Disk.Count == 0 ? RandomPath() : Pick([.. tree.Disk.Keys.Order()]);
            if (_random.Next(5) == 0 && tree.Disk.TryGetValue(existing, out var old) && old.Kind != EntryKind.Symlink)
            {
                tree.Disk[existing] = old with { Mode = (uint)_random.Next(8) };
                return;
            }

            var destroyed = _random.Next(10) switch
            {
                < 3 => Put(RandomPath(), sync.NewNode(Pick(Sizes))),
                < 5 => Put(existing, sync.NewNode(Pick(Sizes))),
                5 => Put(RandomPath(), _random.Next(2) == 0 ? Node.Directory : sync.NewNode(0, EntryKind.Symlink)),
                < 8 => Rename(existing, RandomPath()),
                _ => tree.Remove(existing).ConvertAll(item => item.Value),
            };
            if (Counts())
                _wanted.ExceptWith(destroyed.Select(node => node.Content));

            // A mirror discards what is written at its destinations.
            bool Counts() => sync.Options.Rule == SyncRule.MultiWay || tree == sync.A;

            List<Node> Put(SyncPath path, Node node)
            {
                if (node.Kind != EntryKind.Directory && Counts())
                    _wanted.Add(node.Content);
                return tree.Put(path, node);
            }

            List<Node> Rename(SyncPath from, SyncPath to) =>
                from.Bytes.Length > 100
                    ? []
                    :
                    [
                        .. tree.Remove(from)
                            .SelectMany(item =>
                                tree.Put(
                                    SyncPath.Create([.. to.Bytes, .. item.Key.Bytes[from.Bytes.Length..]]),
                                    item.Value
                                )
                            ),
                    ];
        }

        private void AssertNothingIsLost() =>
            Assert.Empty(_wanted.Except(sync.Trees.SelectMany(tree => tree.Disk.Values).Select(node => node.Content)));

        // Few names, so that changes collide. "x.y" sorts between "x" and its contents.
        private SyncPath RandomPath() =>
            SyncPath.Parse(
                string.Join('/', Enumerable.Range(0, _random.Next(1, 4)).Select(_ => Pick(["x", "x.y", "z"])))
            );

        private T Pick<T>(ReadOnlySpan<T> items) => items[_random.Next(items.Length)];
    }
}
