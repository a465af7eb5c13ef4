using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Iscsi;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class IscsiDiskTests
{
    private const string Lun = "iscsi://127.0.0.1:1/iqn.2026-01.test:disks/3";

    [Theory]
    [InlineData("iscsi://san.example/iqn.2026-01.test:a/0", "san.example:3260")]
    [InlineData("iscsi://10.0.0.5:3261/eui.02004567A425678D/255", "10.0.0.5:3261")]
    [InlineData("iscsi://[fd00::5]/iqn.2026-01.test:a/1", "[fd00::5]:3260")]
    public void A_URL_names_a_portal_and_reads_back(string url, string portal)
    {
        var lun = IscsiLun.Parse(url)!;

        Assert.Equal(portal, lun.Portal);
        Assert.Equal(lun, IscsiLun.Parse($"{lun}"));
    }

    [Theory]
    [InlineData("device: 'iscsi://user%hunter2@san/iqn.2026-01.test:a/0'", "must have the form")]
    [InlineData("device: 'iscsi://san/iqn.2026-01.test:a'", "must have the form")]
    [InlineData("device: 'iscsi://san/iqn.2026-01.test:a/256'", "must have the form")]
    [InlineData("device: 'iscsi://san:0/iqn.2026-01.test:a/0'", "must have the form")]
    [InlineData("device: 'iscsi://../iqn.2026-01.test:a/0'", "must have the form")]
    [InlineData($"device: '{Lun}', chap-user: a", "requires chap-secret-file")]
    [InlineData($"device: '{Lun}', chap-secret-file: /a", "requires chap-user")]
    [InlineData($"device: '{Lun}', chap-user: \"a\\nb\", chap-secret-file: /a", "printable ASCII")]
    [InlineData($"device: '{Lun}', chap-user: a, chap-secret-file: hunter2", "must be an absolute path")]
    [InlineData("device: /dev/sdb, chap-user: a, chap-secret-file: /a", "applies only to")]
    public void A_wrong_declaration_is_refused_without_repeating_a_secret(string keys, string complaint)
    {
        var problem = Assert.Single(TestRole.Read($"it: {{ type: disk, target: /srv/x, {keys} }}").Problems);

        Assert.Contains(complaint, problem.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_LUN_is_refused_until_every_node_knows_the_form()
    {
        var role = TestRole.Of($"{{ type: disk, target: /srv/x, device: '{Lun}' }}");

        Assert.Equal(
            "format.not-yet",
            Assert.Throws<HoldfastException>(() => ResourceTypes.RequireFormat(role, 1)).Code
        );
        ResourceTypes.RequireFormat(role, 2);
        ResourceTypes.RequireFormat(TestRole.Of("{ type: disk, target: /srv/x, device: /dev/sdb }"), 1);
    }

    [Fact]
    public void A_replaced_disk_cannot_be_declared_again_until_the_key_is_removed()
    {
        var original = TestRole.Of("{ type: disk, target: /srv/x, device: UUID=1234 }");
        var standIn = TestRole.Of($"{{ type: disk, target: /srv/x, device: '{Lun}', replaces: UUID=1234 }}");
        var released = TestRole.Of($"{{ type: disk, target: /srv/x, device: '{Lun}' }}");

        Assert.Equal(
            "roles.orders.resources.it.device",
            Assert.Single(IscsiDisk.ValidateChange(standIn, original)).Path
        );
        Assert.Empty(IscsiDisk.ValidateChange(standIn, released));
        Assert.Empty(IscsiDisk.ValidateChange(released, original));
    }

    [Fact]
    public async Task Only_a_new_portal_must_be_reachable()
    {
        var role = TestRole.Of($"{{ type: disk, target: /srv/x, device: '{Lun}' }}");

        Assert.Contains(await TestRole.CheckOnNodeAsync(role), IsUnreachable);
        Assert.DoesNotContain(await TestRole.CheckOnNodeAsync(role, present: role), IsUnreachable);

        static bool IsUnreachable(Configuration.SpecProblem problem) =>
            problem.Message.Contains("cannot reach 127.0.0.1:1", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hunter2-hunter2\n", true)]
    [InlineData("hunter2\nnode.startup = automatic\n", false)]
    public async Task A_valid_secret_goes_through_the_leash_but_into_no_argument(string secret, bool isValid)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, secret);
            await using var leash = new FakeLeash();
            var role = TestRole.Of(
                $"{{ type: disk, target: /srv/x, device: '{Lun}', chap-user: a, chap-secret-file: '{file}' }}"
            );

            var failure = await Assert.ThrowsAsync<HoldfastException>(() =>
                TestRole.Create(TestRole.Context(role, leash)).OnlineAsync(default)
            );

            var commands = leash.Calls.OfType<RunRequest>().ToList();
            Assert.Equal("resource.disk-login-failed", failure.Code);
            Assert.Equal(isValid ? ["CHAP_SECRET=hunter2-hunter2"] : [], commands.SelectMany(one => one.Environment));
            Assert.DoesNotContain(
                "hunter2",
                string.Join(' ', commands.SelectMany(one => one.Command)),
                StringComparison.Ordinal
            );
        }
        finally
        {
            File.Delete(file);
        }
    }
}
