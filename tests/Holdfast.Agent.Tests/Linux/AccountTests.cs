using System.Runtime.InteropServices;
using Holdfast.Linux.Accounts;

namespace Holdfast.Agent.Tests.Linux;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed partial class AccountTests
{
    [Fact]
    public void Root_is_found_by_name_and_by_id()
    {
        var root = Account.Find("root")!;

        Assert.Equal((true, 0u), (root.IsRoot, root.Groups[0]));
        Assert.Equal(("root", "root"), (Account.NameOfUser(0), Account.NameOfGroup(0)));
    }

    [Fact]
    public void An_unknown_account_is_null()
    {
        Assert.Null(Account.Find("holdfast-no-such-user"));
        Assert.Null(Account.Find(""));
        Assert.Null(Account.NameOfUser(4_000_000_000));
        Assert.Null(Account.NameOfGroup(4_000_000_000));
    }

    [NssSystemdFact]
    [Tier(Tier.Integration)]
    public async Task An_account_that_only_NSS_knows_is_found_with_a_large_entry_and_many_groups()
    {
        var groups = Enumerable.Range(40_000, 300).Select(id => (uint)id).ToArray();

        // A thread of its own, because the mount namespace lasts as long as the thread.
        var lookup = new Task<(Account?, string?, string?)>(LookUp);
        var thread = new Thread(lookup.RunSynchronously);
        thread.Start();
        thread.Join();
        var (account, userName, groupName) = await lookup;

        Assert.Equal(43_210u, account?.UserId);
        Assert.Equal(groups[0], account!.Groups[0]);
        Assert.Equal(groups, account.Groups.Order());
        Assert.Equal(("hfuser", "hf40001"), (userName, groupName));
        Assert.Null(Account.Find("hfuser"));

        (Account?, string?, string?) LookUp()
        {
            const int NewMountNamespace = 0x20000;
            const nuint RecursivePrivate = 0x4000 | 0x40000;
            Assert.Equal(0, unshare(NewMountNamespace));
            Assert.Equal(0, mount("none", "/", null, RecursivePrivate, 0));
            Assert.Equal(0, mount("none", "/run", "tmpfs", 0, 0));
            Directory.CreateDirectory("/run/userdb");
            Define(
                "user",
                "hfuser",
                43_210,
                $$"""{"userName":"hfuser","uid":43210,"gid":40000,"realName":"{{new string('x', 20_000)}}"}"""
            );
            foreach (var id in groups)
            {
                Define("group", $"hf{id}", id, $$"""{"groupName":"hf{{id}}","gid":{{id}}}""");
                File.WriteAllText($"/run/userdb/hfuser:hf{id}.membership", "{}");
            }

            return (Account.Find("hfuser"), Account.NameOfUser(43_210), Account.NameOfGroup(40_001));
        }
    }

    // A drop-in record of nss-systemd(8).
    private static void Define(string kind, string name, uint id, string json)
    {
        File.WriteAllText($"/run/userdb/{name}.{kind}", json);
        File.CreateSymbolicLink($"/run/userdb/{id}.{kind}", $"{name}.{kind}");
    }

    [LibraryImport("libc")]
    private static partial int unshare(int flags);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mount(string source, string target, string? type, nuint flags, nint data);

    private sealed class NssSystemdFactAttribute : FactAttribute
    {
        public NssSystemdFactAttribute() =>
            Skip =
                !Environment.IsPrivilegedProcess ? "Needs root."
                : !File.ReadLines("/etc/nsswitch.conf")
                    .Any(line => line.Split(' ', '\t') is ["passwd:", .. var sources] && sources.Contains("systemd"))
                    ? "Needs the package libnss-systemd."
                : null;
    }
}
