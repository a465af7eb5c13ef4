using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Tests.Support;
using static Holdfast.Sync.Tests.Endpoints.EndpointDriver;

namespace Holdfast.Sync.Tests.Endpoints;

/// <summary>Who can read synced data, and what root trusts in a tree that another account owns.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class PermissionTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    public void Dispose() => _sync.Dispose();

    [Fact]
    public async Task A_created_root_gets_the_permissions_of_the_source_and_an_existing_one_keeps_its_own()
    {
        await A.ShellAsync(
            """
            echo x > file; chmod 700 .; setfacl -m u:77:rx .; if [ $EUID = 0 ]; then chown 12:34 .; fi
            rmdir ../b; setfacl -d -m u:88:rwx ..; chmod 710 ../c
            """
        );

        await _sync.SyncAsync(SyncRule.Mirror);
        await _sync.SyncAsync(SyncRule.Mirror, A, _sync.C);

        Assert.Equal(await A.ShellAsync("getfacl -n ."), await B.ShellAsync("getfacl -n ."));
        Assert.Equal("710", await _sync.C.ShellAsync("stat -c %a ."));
        await using var source = A.Connect();
        var described = await source.DescribeAsync(default);
        var request = Request with { RootMetadata = WireDecoder.Decode(WireEncoder.Encode(described)).RootMetadata };
        Assert.True(
            WireDecoder.Decode(WireEncoder.Encode(request)).RootMetadata?.EqualsExceptTime(described.RootMetadata!)
        );
    }

    [Fact]
    public async Task Undo_opens_up_no_directory_that_it_creates()
    {
        await A.ShellAsync(
            """
            mkdir -p closed/acl/open; echo x > closed/acl/open/file; touch x y z
            chmod 700 closed closed/acl; chmod 755 closed/acl/open; setfacl -m u:77:rwx closed/acl
            """
        );
        await _sync.SyncAsync(SyncRule.Mirror);
        A.Delete("closed");
        await _sync.SyncAsync(SyncRule.Mirror);

        await using var endpoint = B.Connect();
        await endpoint.RestoreVersionsAsync(
            [Assert.Single(await B.VersionsAsync(), one => one.Kind == EntryKind.File).Id],
            default
        );

        Assert.Equal(
            "700 755 user::rwx user:77:rwx group::--- mask::rwx other::--- x",
            await B.ShellAsync("echo $(stat -c %a closed{,/acl/open}; getfacl -cn closed/acl; cat closed/*/*/file)")
        );
    }

    [Fact]
    public async Task A_recursive_chmod_or_setfacl_leaves_no_opening_in_the_private_directories()
    {
        A.Write("file", "one");
        await _sync.SyncAsync(SyncRule.Mirror);
        await B.ShellAsync("chmod -R a+rwX .holdfast; setfacl -R -d -m u:77:rwx .holdfast");

        A.Write("file", "second");
        await _sync.SyncAsync(SyncRule.Mirror);

        Assert.Equal("", await B.ShellAsync("find .holdfast -type d ! -perm 700"));
        Assert.Equal(await A.DumpAsync(), await B.DumpAsync());
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task Root_uses_no_index_version_or_symlink_of_another_account()
    {
        A.Write("file", "new");
        B.Write("file", "old one");
        await _sync.SyncAsync(SyncRule.Mirror);
        await B.ShellAsync(
            """
            chown 1234 .holdfast/versions/* .holdfast/sync/test/index.db
            cd ..; ln -s c own; ln -s "$PWD/own" chain; ln -s c user; chown -h 1234 user; ln -s user via
            """
        );

        await using var endpoint = B.Connect();
        var results = await endpoint.RestoreVersionsAsync([Assert.Single(await B.VersionsAsync()).Id], default);
        Assert.Equal(("sync.foreign-version", "new"), (results[0].Problem?.Code, B.Read("file")));
        await RefusedAsync("sync.index-failed", () => endpoint.ScanAsync());
        foreach (var path in "user via user/new".Split(' '))
            await RefusedAsync("sync.root-unavailable", () => OpenAsync(path));
        Assert.Empty(Directory.GetFileSystemEntries(_sync.C.Root));
        await OpenAsync("chain");
        Assert.True(Directory.Exists(_sync.C[".holdfast"]));

        async Task OpenAsync(string path)
        {
            await using var linked = new LocalEndpoint(new() { Root = Path.Combine(_sync.Root, path) });
            await linked.ScanAsync(Request with { CreateRoot = true });
        }
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task A_new_owner_or_privilege_goes_to_a_new_file_and_not_to_one_that_a_user_may_have_open()
    {
        await A.ShellAsync(
            """
            for f in owner setuid capability moved mode pair; do printf %9000s $f > $f; done
            chown 1234 owner moved pair; ln pair pair2
            """
        );
        await _sync.SyncAsync(SyncRule.Mirror);
        var before = (await B.ShellAsync("stat -c %i owner setuid capability moved mode")).Split('\n');
        await A.ShellAsync(
            """
            chown 0 owner moved pair; chmod 4755 setuid moved; mv moved renamed; chmod 600 mode
            setfattr -n security.capability -v 0x0100000200200000000000000000000000000000 capability
            """
        );

        await _sync.SyncAsync(SyncRule.Mirror);

        var after = (await B.ShellAsync("stat -c %i owner setuid capability renamed mode")).Split('\n');
        Assert.Equal([true, true, true, true, false], before.Zip(after, (old, now) => old != now));
        Assert.Equal(KeptChange.Permissions, Assert.Single(await B.VersionsAsync(new(SyncPath.Parse("owner")))).Change);
        Assert.Equal(await A.DumpAsync(), await B.DumpAsync());
    }

    [Fact]
    public async Task The_index_is_opened_by_descriptor_and_not_by_a_path_that_a_user_could_redirect()
    {
        // SQLite cannot resolve a path above 512 bytes.
        var deep = _sync.AddTree(string.Join('/', Enumerable.Repeat(new string('d', 200), 3)));
        await (await deep.Connect().ScanAsync()).DisposeAsync();

        await A.ShellAsync("mkdir -p .holdfast/sync/test; ln -s $PWD/../c/index.db .holdfast/sync/test");
        await RefusedAsync("sync.index-failed", () => A.Connect().ScanAsync());
        Assert.Empty(_sync.C.List());
    }

    [Fact]
    public async Task An_edit_does_not_inherit_privileges_that_its_endpoint_could_not_store()
    {
        A.Write("tool", "original");
        await (await A.Connect().ScanAsync()).DisposeAsync();
        var path = SyncPath.Parse("tool");
        await using (var replica = Replica.Open(new() { Root = A.Root }, Request, watch: false))
        {
            // As if a setuid file of another owner had arrived on a file system without owners.
            replica.Update(examiner =>
            {
                var row = examiner.Index.Get(path)!;
                var sent = row.OnDisk with
                {
                    Uid = 4321,
                    Mode = 0b110_111_101_101,
                    Attributes = [new("security.capability", [1])],
                };
                examiner.Index.Put(row, row with { Entry = row.Entry with { Metadata = sent }, Observed = row.OnDisk });
            });
        }

        A.Write("tool", "edited by a user");
        await using var endpoint = await A.Connect().ScanAsync();

        var metadata = (await endpoint.GetAsync("tool")).Metadata;
        Assert.Equal((4321u, 0b111_101_101u, 0), (metadata.Uid, metadata.Mode, metadata.Attributes.Count));
    }
}
