using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Tests.Databases;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Tests.Restores;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class AccountMapTests
{
    [Fact]
    public void Owners_and_ACL_entries_follow_their_names_and_others_keep_their_numbers()
    {
        var facts = SnapshotFacts.Parse(new SnapshotFacts { AclAccounts = [new(false, 971, "mailer")] }.Format());
        Dictionary<string, uint?> local = new() { ["shop"] = 971, ["mailer"] = 970 };
        var map = new AccountMap(facts, account => local.GetValueOrDefault(account.Name));
        var acl = Convert.FromHexString("02000000" + "01000600FFFFFFFF" + "02000400CB030000" + "08000400CB030000");

        var node = map.Apply(
            new()
            {
                Name = "file",
                Type = NodeType.File,
                Uid = 970,
                User = "shop",
                Gid = 50,
                Group = "gone",
                ExtendedAttributes = [new("system.posix_acl_access", acl)],
            }
        );

        Assert.Equal((971u, 50u), (node.Uid, node.Gid));
        Assert.Equal([(false, 970u), (true, 971u)], AclAccounts.In(node));
        Assert.Equal("user mailer (971, now 970), user shop (970, now 971)", AccountMap.ListChanged([map]));
        Assert.Contains("group gone (50), group 971.", AccountMap.DescribeUnmapped([map]));
    }
}

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class OwnershipByNameTests
{
    [RootFact]
    public async Task A_restore_gives_a_file_to_the_account_that_has_its_owners_name()
    {
        await using var lab = await FileBackupLab.CreateAsync();
        var folder = Directory.CreateDirectory(lab.PathOf("source")).FullName;
        TestProcess.Run("install", "-o", "nobody", "/dev/null", $"{folder}/file").Succeeded();
        var backup = await lab.BackUpAsync(FileBackupLab.Request(folder));
        var request = new RestoreRequest
        {
            Tree = await TreeRestore.FindAsync(lab.Vault, backup.Tree, folder, default),
            Target = lab.PathOf("target"),
            Accounts = new(SnapshotFacts.None, account => account.Name == "nobody" ? 970u : null),
        };

        await new TreeRestore(lab.Vault, TimeProvider.System).RunAsync(request, default);

        Assert.Equal("970:0\n", TestProcess.Run("stat", "-c", "%u:%g", $"{request.Target}/file").Output);
    }
}
