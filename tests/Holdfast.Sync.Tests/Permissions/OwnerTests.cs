using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Endpoints;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Permissions;

/// <summary>Two machines on which anna and ben have each other's numbers.</summary>
[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class OwnerTests : IDisposable
{
    private readonly SyncFixture _sync = new();
    private readonly Dictionary<string, uint> _accountsOfB = new()
    {
        ["anna"] = 1002,
        ["ben"] = 1001,
        ["dora"] = 1003,
        ["eve"] = 1004,
    };

    public OwnerTests()
    {
        Dictionary<string, uint> accounts = new()
        {
            ["anna"] = 1001,
            ["ben"] = 1002,
            ["carl"] = 1003,
        };
        A.Wrap = endpoint => new InterceptedEndpoint(endpoint) { Accounts = accounts };
        B.Wrap = endpoint => new InterceptedEndpoint(endpoint) { Accounts = _accountsOfB };
    }

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    public void Dispose() => _sync.Dispose();

    [RootTheory]
    [InlineData(SyncRule.Mirror, AccessRules.Names, "1002:1002 user:1001:r--")]
    [InlineData(SyncRule.MultiWay, AccessRules.Names, "1002:1002 user:1001:r--")]
    [InlineData(SyncRule.Mirror, AccessRules.Numbers, "1001:1001 user:1002:r--")]
    public async Task Owners_and_ACLs_go_by_name_unless_numbers_are_chosen(
        SyncRule rule,
        AccessRules access,
        string expected
    )
    {
        await A.ShellAsync("echo x > file; chown 1001:1001 file; chmod 600 file; setfacl -m u:1002:r file");

        await RunAsync(rule, access);

        Assert.Equal(expected, await B.ShellAsync("echo $(stat -c %u:%g file; getfacl -n file | grep user:1)"));
        Assert.Equal(0, (await RunAsync(rule, access)).Totals.Changes);
        Assert.Equal("1001:1001", await A.ShellAsync("stat -c %u:%g file"));
    }

    [RootFact]
    public async Task An_ID_without_a_name_keeps_its_number()
    {
        await A.ShellAsync("echo x > file; chown 100999:100999 file; chmod 640 file");

        Assert.Empty((await RunAsync(SyncRule.Mirror)).Failures);

        Assert.Equal("100999:100999 640", await AccessAsync(B));
    }

    [RootTheory]
    [InlineData(1003)] // carl, whom B lacks, and whose number is dora's there
    [InlineData(1004)] // no name at A, but eve's number at B
    public async Task A_file_without_its_owner_is_private_and_the_substitute_never_travels_back(int id)
    {
        await A.ShellAsync($"echo x > file; chown {id}:{id} file; chmod 664 file");

        var status = await RunAsync(SyncRule.MultiWay);

        Assert.Equal(["sync.account-missing"], status.Failures.Select(failure => failure.Code).Distinct());
        Assert.Equal("0:0 600", await AccessAsync(B));

        await B.ShellAsync("echo edited > file");
        await RunAsync(SyncRule.MultiWay);

        Assert.Equal(("edited\n", $"{id}:{id} 664"), (A.Read("file"), await AccessAsync(A)));
        Assert.Equal("0:0 600", await AccessAsync(B));
        Assert.Equal(0, (await RunAsync(SyncRule.MultiWay)).Totals.Changes);
    }

    [RootTheory]
    [InlineData(SyncRule.Mirror)]
    [InlineData(SyncRule.MultiWay)]
    public async Task A_file_gets_its_owner_once_the_account_exists(SyncRule rule)
    {
        await A.ShellAsync("echo x > file; chown 1003:1003 file; chmod 664 file");
        await RunAsync(rule);

        _accountsOfB["carl"] = 1010;
        await RunAsync(rule);

        Assert.Equal(("1003:1003 664", "1010:1010 664"), (await AccessAsync(A), await AccessAsync(B)));
    }

    [RootTheory]
    [InlineData(SyncRule.Mirror)]
    [InlineData(SyncRule.MultiWay)]
    public async Task A_sync_that_used_numbers_is_held_once_before_an_owner_changes(SyncRule rule)
    {
        await A.ShellAsync("echo x > file; chown 1001:1001 file; chmod 600 file");
        await RunAsync(rule, AccessRules.Unchecked);

        var hold = await HeldAsync(rule);
        Assert.Equal((HoldReason.AccessChange, 1), (hold.Reason, hold.OwnerChanges));
        Assert.Equal("1001:1001 600", await AccessAsync(B));

        await SyncFixture.RunAsync(_sync.Options(rule) with { AcceptsAccessChange = true });
        Assert.Equal(("1001:1001 600", "1002:1002 600"), (await AccessAsync(A), await AccessAsync(B)));
        Assert.Null((await RunAsync(rule)).Hold);
    }

    [RootTheory]
    [InlineData("1001:1001", AccessRules.Numbers)]
    [InlineData("0:0", AccessRules.Names)]
    public async Task A_sync_whose_owners_stay_is_not_held(string owner, AccessRules access)
    {
        await A.ShellAsync($"echo x > file; chown {owner} file; chmod 600 file");
        await RunAsync(SyncRule.Mirror, AccessRules.Unchecked);

        Assert.Null((await RunAsync(SyncRule.Mirror, access)).Hold);

        Assert.Equal($"{owner} 600", await AccessAsync(B));
    }

    [RootFact]
    public async Task An_older_build_is_refused_unless_numbers_are_chosen()
    {
        B.Wrap = endpoint => new InterceptedEndpoint(endpoint) { Describe = found => found with { Revision = 1 } };
        await A.ShellAsync("echo x > file; chown 1001:1001 file; chmod 600 file");

        var error = await Assert.ThrowsAsync<HoldfastException>(() => RunAsync(SyncRule.Mirror));

        Assert.Equal(("sync.remote-too-old", null), (error.Code, B.Read("file")));
        Assert.Contains("--numeric-ids", error.Hint);
        await RunAsync(SyncRule.Mirror, AccessRules.Numbers);
        Assert.Equal("1001:1001 600", await AccessAsync(B));
    }

    [RootFact]
    public async Task A_new_sync_restricts_an_open_top_folder_and_an_existing_one_is_held()
    {
        await A.ShellAsync("chmod 700 .; echo x > file");
        await RunAsync(SyncRule.Mirror, AccessRules.Unchecked);
        await B.ShellAsync("chmod 755 .");
        await _sync.C.ShellAsync("chmod 755 .");

        await _sync.SyncAsync(SyncRule.Mirror, A, _sync.C);
        var hold = await HeldAsync(SyncRule.Mirror);

        Assert.True(hold.RestrictsRoot);
        Assert.Equal(("755", "700"), (await B.ShellAsync("stat -c %a ."), await _sync.C.ShellAsync("stat -c %a .")));
    }

    [RootFact]
    public async Task A_shared_top_folder_is_neither_restricted_nor_filled()
    {
        await A.ShellAsync("chmod 700 .; echo x > file");
        await B.ShellAsync("chmod 1777 .");

        var error = await Assert.ThrowsAsync<HoldfastException>(() => RunAsync(SyncRule.Mirror));

        Assert.Equal(("sync.root-permissions", null), (error.Code, B.Read("file")));
        Assert.Equal("1777", await B.ShellAsync("stat -c %a ."));
    }

    private static Task<string> AccessAsync(TestTree tree) => tree.ShellAsync("stat -c '%u:%g %a' file");

    private async Task<SyncHold> HeldAsync(SyncRule rule) =>
        (await Assert.ThrowsAsync<SyncHeldException>(() => RunAsync(rule))).Hold;

    private Task<SyncStatus> RunAsync(SyncRule rule, AccessRules access = AccessRules.Names) =>
        SyncFixture.RunAsync(_sync.Options(rule) with { Access = access });
}
