using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Tests.Support;
using static Holdfast.Sync.Tests.Endpoints.EndpointDriver;

namespace Holdfast.Sync.Tests.Endpoints;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class EndpointGuardTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    public void Dispose() => _sync.Dispose();

    [Fact]
    public async Task A_peer_reaches_nothing_outside_the_root()
    {
        foreach (var path in "../x /x a/../../x a\0b .holdfast/sync a/.HOLDFAST/x".Split(' '))
            Assert.Throws<HoldfastException>(() => SyncPath.Parse(path));
        _sync.C.WriteRandom("secret", 64 << 10, 1);
        await B.ShellAsync("mkdir dir; cp ../c/secret dir; echo other > other");
        await using var endpoint = await B.Connect().ScanAsync();
        var (secret, other) = (await endpoint.GetAsync("dir/secret"), await endpoint.GetAsync("other"));
        await B.ShellAsync("mv dir/secret ../c/secret; rmdir dir; ln -s ../c dir");
        var before = await _sync.C.DumpAsync();
        var stolen = secret with { Path = SyncPath.Parse("stolen") };

        var blocks = await endpoint
            .ReadContentAsync([new(secret.Reference, default)], default)
            .Select(block => block.FileBytes)
            .ToListAsync();
        var results = await endpoint.ApplyAsync(
            [
                Operation(OperationKind.Copy, stolen) with
                {
                    Origin = secret.Reference,
                },
                Operation(OperationKind.HardLink, stolen) with
                {
                    Origin = secret.Reference,
                },
                Operation(OperationKind.Move, stolen) with
                {
                    Origin = secret.Reference,
                },
                Operation(OperationKind.Move, other with { Path = SyncPath.Parse("dir/planted") }) with
                {
                    Origin = other.Reference,
                },
                Operation(OperationKind.SetMetadata, secret with { Metadata = new() { Mode = 511 } }, secret.Sequence),
                Operation(OperationKind.Delete, SyncEntry.Missing(secret.Path), secret.Sequence),
            ],
            null,
            default
        );

        Assert.Equal(0, blocks.Sum());
        Assert.True((await endpoint.SignAsync([secret with { Size = 1 << 20 }], default))[0].IsEmpty);
        Assert.All(results, result => Assert.Equal(OperationOutcome.Stale, result.Outcome));
        Assert.Equal((before, null), (await _sync.C.DumpAsync(), B.Read("stolen")));
        await RefusedAsync("sync.invalid-data", () =>
            endpoint.ApplyAsync(Operation(OperationKind.Delete, SyncEntry.Missing(SyncPath.Root)))
        );
        await using var linked = new LocalEndpoint(new() { Root = B["dir"], NoSymlinksInRoot = true });
        await RefusedAsync("sync.root-unavailable", () => linked.ScanAsync());
        await RefusedAsync("sync.invalid-data", () => A.Connect().ScanAsync(Request with { SyncId = "../x" }));
        await A.ShellAsync("ln -s ../c .holdfast");
        await RefusedAsync("sync.index-failed", () => A.Connect().ScanAsync());
    }

    [Fact]
    public async Task An_older_epoch_is_refused_on_an_open_connection_and_after_a_restart()
    {
        A.Write("file", "from the old owner");
        await using var source = await A.Connect().ScanAsync();
        await using (var resident = new ResidentEndpoint(new() { Root = B.Root }, "test"))
        {
            await using var old = await resident.Connect().ScanAsync(Request with { Epoch = 1 });
            await using var next = resident.Connect();

            await RefusedAsync(SyncErrors.StaleEpochCode, () =>
                source.SendAsync(old, "file", _ => next.OpenAsync(Request with { Epoch = 2 }, default).Wait())
            );
            await RefusedAsync(SyncErrors.StaleEpochCode, () => old.WriteCursorAsync("a", new byte[1], default));
            await RefusedAsync("sync.busy", () => B.Connect().ScanAsync(Request with { Epoch = 3 }));
            await using var preview = await B.Connect().ScanAsync(Request with { DryRun = true });
            Assert.Equal(2, preview.StoredEpoch);
        }

        await RefusedAsync(SyncErrors.StaleEpochCode, () => B.Connect().ScanAsync(Request with { Epoch = 1 }));
        Assert.Empty(B.List());
        Assert.Empty(B.Partials());
    }

    [Fact]
    public async Task A_batch_that_was_staged_before_a_newer_epoch_is_refused_at_its_renames()
    {
        await using var replica = Replica.Open(new() { Root = B.Root }, Request, watch: false);
        var folder = new SyncEntry { Path = SyncPath.Parse("folder"), Kind = EntryKind.Directory };
        replica.Admit(2);

        var refusal = Assert.Throws<HoldfastException>(() =>
            Batch.Run(replica, 1, [Operation(OperationKind.CreateDirectory, folder)], null, default)
        );

        Assert.Equal(SyncErrors.StaleEpochCode, refusal.Code);
        Assert.Empty(B.List());
    }

    [Fact]
    public async Task A_damaged_or_copied_index_becomes_a_new_replica_and_a_newer_one_is_refused()
    {
        List<string> warnings = [];
        var original = await OpenAsync(A);
        Assert.Equal(original, await OpenAsync(A));
        await A.ShellAsync("cp -a .holdfast ../b; yes | head -c 8192 > .holdfast/sync/test/index.db || true");

        Assert.NotEqual(original, await OpenAsync(B));
        Assert.NotEqual(original, await OpenAsync(A));
        Assert.Equal(["sync.index-rebuilt", "sync.index-rebuilt"], warnings);
        Assert.True(File.Exists(A[".holdfast/sync/test/index.db.damaged"]));

        using (var database = new Database(A[".holdfast/sync/test/index.db"]))
            database.Execute("PRAGMA user_version = 2");
        await RefusedAsync("sync.newer-format", () => OpenAsync(A));

        async Task<ReplicaId> OpenAsync(TestTree tree)
        {
            await using var endpoint = new LocalEndpoint(
                new() { Root = tree.Root, OnWarning = warning => warnings.Add(warning.Code) }
            );
            return (await endpoint.OpenAsync(Request, default)).Replica;
        }
    }

    [Fact]
    public async Task A_file_that_changes_at_either_end_during_a_transfer_is_not_replaced()
    {
        A.WriteRandom("file", 8 << 20, 1);
        B.Write("file", "old");
        await using var source = await A.Connect().ScanAsync();
        await using var target = await B.Connect().ScanAsync();

        var sourceChanged = await source.SendAsync(target, "file", _ => File.AppendAllText(A["file"], "x"));
        await source.RefreshAsync(null, default);
        var targetChanged = await source.SendAsync(target, "file", _ => B.Write("file", "edited"));
        using (var writer = new StreamWriter(B["file"], append: true))
        {
            Assert.Equal("sync.file-in-use", (await source.SendAsync(target, "file")).Problem?.Code);
            await writer.WriteAsync(" again");
        }

        Assert.Equal((OperationOutcome.Stale, OperationOutcome.Stale), (sourceChanged.Outcome, targetChanged.Outcome));
        Assert.Equal("edited again", B.Read("file"));
        Assert.Empty(B.Partials());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_edit_after_the_last_check_is_put_back(bool exchange)
    {
        A.Write("target", "old");
        A.Write("staged", "new");
        using var directory = Descriptor.OpenToRead(LinuxPath.Of(A.Root), directory: true);
        var target = new Location(directory, "target");
        using var replacer = new FileReplacer(
            SyncPath.Parse("file"),
            target,
            target.Stat().Identity,
            new(directory, "aside")
        );
        A.Write("target", "edited");

        Assert.False(replacer.Replace(new(directory, "staged"), exchange));

        Assert.Equal(("edited", "new", 2), (A.Read("target"), A.Read("staged"), A.List().Count));
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task A_resident_endpoint_journals_while_disconnected_and_leaves_a_bare_mount_point_alone()
    {
        using var disk = new TestMount(A.Root);
        await using var resident = new ResidentEndpoint(new() { Root = A.Root }, "test");
        await (await resident.Connect().ScanAsync()).DisposeAsync();
        A.Write("folder/file", "written between sessions");

        await using var connection = resident.Connect();
        await connection.OpenAsync(Request, default);
        await Wait.ForDataAsync(async () => (await connection.GetAsync("folder/file")).Exists, "the journal");
        disk.Unmount();

        await RefusedAsync("sync.root-unavailable", () => connection.WaitForChangesAsync(long.MaxValue, default));
        await RefusedAsync("sync.root-unavailable", () => resident.Connect().ScanAsync());
        Assert.Empty(Directory.GetFileSystemEntries(A.Root));
    }

    [Fact]
    public async Task Nested_roots_of_one_sync_are_refused_from_either_side_while_they_are_open()
    {
        var inner = _sync.AddTree("a/inner");
        await using (await inner.Connect().ScanAsync())
        {
            await using var refused = A.Connect();
            await RefusedAsync(SyncErrors.OverlapCode, () => refused.ScanAsync());
        }

        await using var outer = await A.Connect().ScanAsync();
        await RefusedAsync(SyncErrors.OverlapCode, () => inner.Connect().ScanAsync());

        // As a peer does that sees only the inner directory, and opens it after the scan.
        using var state = Descriptor.OpenToRead(LinuxPath.Of(inner[".holdfast/sync/test"]), directory: true);
        using var index = new FileIndex(state, "inner", 0);
        await RefusedAsync(SyncErrors.OverlapCode, () => outer.ReadCursorAsync("inner", default));
    }

    [Fact]
    public async Task Copies_of_the_roots_inside_the_tree_are_synced_without_their_state()
    {
        A.Write("file", "text");
        await _sync.SyncAsync(SyncRule.Mirror);
        await A.ShellAsync("cp -a . ../own; cp -al . ../linked; cp -a ../b peer; mv ../own ../linked .");

        await _sync.SyncAsync(SyncRule.Mirror);

        Assert.Equal(A.List(), B.List());
        Assert.Equal("./.holdfast", await B.ShellAsync("find . -name .holdfast"));
    }

    [Fact]
    public async Task A_directory_that_cannot_be_listed_completely_stays_unknown_until_it_can()
    {
        const string Descend = "n=$(printf %0250d 0); for i in {1..16}; do mkdir -p $n; cd $n; done; ";
        var path = string.Join('/', Enumerable.Repeat(new string('0', 250), 16));
        await A.ShellAsync(Descend + "touch $n");
        try
        {
            await using var endpoint = await A.Connect().ScanAsync();
            var state = await endpoint.RefreshAsync([], default);

            Assert.Equal(state, await endpoint.RefreshAsync(null, default));
            Assert.Equal(state, await endpoint.RefreshAsync([SyncPath.Parse(path)], default));
            Assert.Equal(EntryKind.Unknown, (await endpoint.GetAsync(path)).Kind);

            await A.ShellAsync(Descend + "rm $n");
            await endpoint.RefreshAsync(null, default);
            Assert.Equal(EntryKind.Directory, (await endpoint.GetAsync(path)).Kind);
        }
        finally
        {
            await A.ShellAsync("rm -r 0*");
        }
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task Another_disk_at_a_mount_point_deletes_nothing_and_the_same_disk_does()
    {
        using var first = new TestMount(Directory.CreateDirectory(A["disk"]).FullName);
        await A.ShellAsync("touch x y z disk/kept disk/deleted");
        await _sync.SyncAsync(SyncRule.Mirror);
        using var second = new TestMount(A["disk"]);

        var status = await SyncFixture.RunAsync(_sync.Options(SyncRule.Mirror));
        Assert.Contains(status.Failures, failure => failure.Code == "sync.mounted-over");
        Assert.Equal("deleted kept", await B.ShellAsync("echo $(ls disk)"));

        second.Unmount();
        A.Delete("disk/deleted");
        await _sync.SyncAsync(SyncRule.Mirror);
        Assert.Equal("kept", await B.ShellAsync("ls disk"));
    }
}
