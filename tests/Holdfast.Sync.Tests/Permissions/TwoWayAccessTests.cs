using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Endpoints;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Permissions;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class TwoWayAccessTests : IDisposable
{
    private const string Conflict = "sync.permission-conflict";

    private readonly SyncFixture _sync = new();

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    public void Dispose() => _sync.Dispose();

    [Theory]
    [InlineData("600")]
    [InlineData("666")]
    public async Task A_chmod_on_one_side_and_an_edit_on_the_other_both_arrive(string mode)
    {
        await StartAsync("echo old > file; chmod 644 file");
        await A.ShellAsync($"chmod {mode} file");
        await B.ShellAsync("echo new > file");

        var status = await SyncAsync();

        Assert.Empty(status.Failures);
        Assert.Equal($"file {mode} new", await A.ShellAsync("echo * $(stat -c %a *; cat *)"));
        Assert.Equal("overwritten", Assert.Single(await A.VersionsAsync()).Reason);
    }

    [RootFact, Tier(Tier.Integration)]
    public async Task A_rename_where_ACLs_cannot_be_stored_keeps_them_at_the_other_side()
    {
        using var plain = new TestMount(B.Root, type: "ramfs");
        await A.ShellAsync("mkdir m; echo pay > m/file; setfacl -m u:1234:- m m/file; setfacl -d -m u:1234:- m");
        var expected = await A.ShellAsync("getfacl -c m m/file");
        await _sync.SyncAsync(SyncRule.MultiWay);

        // A scan meets the new name after the old one, and then before it.
        foreach (var name in new[] { "z", "a" })
        {
            await B.ShellAsync($"mv * {name}");
            await _sync.SyncAsync(SyncRule.MultiWay);

            Assert.Equal(expected, await A.ShellAsync($"getfacl -c {name} {name}/file"));
        }
    }

    [Fact]
    public async Task A_restriction_passes_through_a_third_endpoint()
    {
        await A.ShellAsync("echo old > file; chmod 644 file");
        await _sync.SyncAsync(SyncRule.MultiWay, A, B, _sync.C);
        await A.ShellAsync("chmod 600 file");
        await _sync.C.ShellAsync("echo newer > file");

        await _sync.SyncAsync(SyncRule.MultiWay, A, B);
        await _sync.SyncAsync(SyncRule.MultiWay, B, _sync.C);

        Assert.Equal("file 600 newer", await _sync.C.ShellAsync("echo * $(stat -c %a *; cat *)"));
    }

    [Fact]
    public async Task A_restriction_also_covers_the_conflict_copy()
    {
        await StartAsync("echo old > file; chmod 644 file");
        await B.ShellAsync("echo first > file; touch -d yesterday file");
        await A.ShellAsync("echo second > file; chmod 600 file");

        await SyncAsync();

        Assert.Equal("600 600 second first", await B.ShellAsync("echo $(stat -c %a file file.*; cat file file.*)"));
    }

    [Fact]
    public async Task A_restriction_follows_a_rename_on_the_other_side()
    {
        await StartAsync("mkdir -m 755 d; echo inside > d/x; echo text > f; chmod 644 f");
        await A.ShellAsync("chmod 700 d; chmod 600 f");
        await B.ShellAsync("mv d d2; mv f f2; echo other > new; chmod 644 new");

        var status = await SyncAsync();

        Assert.Equal([Conflict, Conflict], status.Failures.Select(one => one.Code));
        Assert.Equal("700 600 644 inside", await B.ShellAsync("echo $(stat -c %a d2 f2 new; cat d2/x)"));
    }

    [Fact]
    public async Task An_edit_does_not_gain_a_setuid_bit_from_the_other_side()
    {
        await StartAsync("echo old > tool; chmod 755 tool");
        await A.ShellAsync("chmod 4750 tool");
        await B.ShellAsync("echo edited > tool");

        await SyncAsync();

        Assert.Equal("750 edited", await A.ShellAsync("echo $(stat -c %a tool; cat tool)"));
    }

    [Fact]
    public async Task Changes_on_both_sides_leave_what_both_allow_and_are_reported()
    {
        await StartAsync("mkdir -m 755 d");
        await A.ShellAsync("setfacl -m u:77:--- d; setfattr -n user.a -v 1 d");
        await B.ShellAsync("chmod 751 d; setfacl -d -m o::--- d");

        var status = await SyncAsync();

        Assert.Equal(Conflict, Assert.Single(status.Failures).Code);
        Assert.Equal(
            "user::rwx user:77:--- group::r-x mask::r-x other::--x default:user::rwx default:group::r-x default:other::--- 1",
            await B.ShellAsync("echo $(getfacl -cn d; getfattr -n user.a --only-values d)")
        );
    }

    [Fact]
    public async Task No_file_arrives_before_its_directory_is_narrowed_on_that_side()
    {
        await A.ShellAsync("mkdir -m 750 d; echo a > d/a");
        await B.ShellAsync("mkdir -m 705 d; echo b > d/b");
        List<UnixFileMode> modes = [];
        foreach (var tree in (TestTree[])[A, B])
        {
            tree.Wrap = inner => new InterceptedEndpoint(inner)
            {
                BeforeApply = operations =>
                {
                    lock (modes)
                        modes.AddRange(
                            operations
                                .Where(one => one.Kind == OperationKind.Write)
                                .Select(_ => File.GetUnixFileMode(tree["d"]))
                        );
                },
            };
        }

        await SyncAsync();

        Assert.Equal(["700", "700"], modes.Select(mode => Convert.ToString((int)mode, 8)));
    }

    [RootFact, Tier(Tier.Integration)]
    public async Task Different_Windows_ACLs_stop_their_directory_until_a_one_way_run_chooses()
    {
        await A.ShellAsync("mkdir d; echo a > d/a; echo other > other; setfattr -n security.NTACL -v 1 d");
        await B.ShellAsync("mkdir d; setfattr -n security.NTACL -v 2 d");

        var status = await SyncFixture.RunAsync(_sync.Options(SyncRule.MultiWay));

        Assert.Equal([Conflict, Conflict], status.Failures.Where(one => !one.IsWarning).Select(one => one.Code));
        Assert.Equal((null, "other\n"), (B.Read("d/a"), B.Read("other")));
        await _sync.SyncAsync(SyncRule.Copy);
        await SyncAsync();
    }

    [RootFact, Tier(Tier.Integration)]
    public async Task A_file_system_without_ACLs_does_not_give_the_mask_to_the_group()
    {
        using var plain = new TestMount(B.Root, type: "ramfs");
        await A.ShellAsync("mkdir d; touch f; chmod 705 d f; setfacl -m u:77:rwx,u:78:--- d f");

        await _sync.SyncAsync(SyncRule.Copy);

        Assert.Equal("700 700", await B.ShellAsync("echo $(stat -c %a d f)"));
    }

    [Theory]
    [InlineData("chmod 755 .")]
    [InlineData("chmod 700 .; setfacl -m g:77:rx .")]
    public async Task A_top_folder_that_is_more_open_than_the_other_is_restricted_once(string script)
    {
        await A.ShellAsync("chmod 700 .; echo x > file");
        await B.ShellAsync(script);

        Assert.Equal(
            ("b", "sync.root-restricted"),
            (await SyncAsync()).Failures.Select(one => (one.Endpoint, one.Code)).Single()
        );
        Assert.Equal("700", await B.ShellAsync("stat -c %a .; getfacl -cs ."));

        await B.ShellAsync(script);
        Assert.Empty((await SyncAsync()).Failures);
    }

    private async Task StartAsync(string script)
    {
        await A.ShellAsync(script);
        await SyncAsync();
    }

    private async Task<SyncStatus> SyncAsync()
    {
        var status = await _sync.SyncAsync(SyncRule.MultiWay);
        Assert.Equal(await A.DumpAsync(), await B.DumpAsync());
        Assert.Equal(0, (await _sync.SyncAsync(SyncRule.MultiWay)).Totals.Changes);
        return status;
    }
}
