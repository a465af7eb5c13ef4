using Holdfast.Contracts.Jobs;
using Holdfast.Management.Policies;
using Holdfast.Model.Items;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class BootPolicyTests
{
    private const string Header = "kind: Policy\nname: gold\nvaults: [main]\nschedule: every 1h\n";
    private const string Items = "items: [{ image: /srv/vm.img, node: a }, { directory: /srv/data }]\n";
    private const string Verify = "verification: { verify: every 1d, scratch: /scratch, ";

    [Fact]
    public void Only_images_are_booted_and_the_settings_survive_a_round_trip()
    {
        const string Settings =
            "boot: yes, boot-expect: 'login: #', boot-timeout: 5m, boot-memory: 1G, "
            + "boot-firmware: uefi, boot-disk-bus: virtio }";
        var policy = Assert.Single(PolicyText.Read(Header + Items + Verify + Settings, "p.yaml").Policies);
        var reread = Assert.Single(PolicyText.Read(PolicyText.Write(policy), "p.yaml").Policies);

        var compiled = PolicyCompiler.CompileSample(reread, PolicySamples.Schema);

        Assert.Empty(compiled.Problems);
        Assert.Equal(policy.Verification, reread.Verification);
        Assert.Equal(
            new[] { new BootSettings("login: #", TimeSpan.FromMinutes(5), 1L << 30, "uefi", "virtio"), null },
            compiled
                .Jobs.Where(job => job.Purpose == "proof")
                .OrderBy(job => job.Thing, StringComparer.Ordinal)
                .Select(job => JobKinds.OptionsOf(job.Name, job.Role.Resources.Single()))
                .Select(options => Assert.IsType<ProofJob>(options).Boot)
        );
    }

    [Fact]
    public void The_preview_names_each_VM_that_is_backed_up_but_not_booted()
    {
        const string Guests = """
            roles:
              shop: { resources: { guest: { type: virtual-machine, disks: /srv/data/shop.raw } } }
              imaged: { resources: { guest: { type: virtual-machine, disks: /srv/vm.img } } }
              other: { resources: { guest: { type: virtual-machine, disks: /srv/database/other.raw } } }
            """;
        var yaml = (Header + Items + Verify + "boot: on }").Replace("[main]", "[office]", StringComparison.Ordinal);
        var roles = PolicySamples.Schema.Read(Guests, "vms.yaml", null).Roles;
        var planner = new PolicyPlanner(
            [],
            [PolicySamples.Office],
            PolicySamples.Inventory,
            PolicySamples.Schema,
            true,
            true
        );

        var batch = planner.Plan([.. PolicyText.Read(yaml, "p.yaml").Policies], ItemHistories.Empty, [.. roles]);

        var warning = Assert.Single(batch.Previews[0].Warnings, one => one.Field == "verification.boot");
        Assert.Contains("does not boot VM shop", warning.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Items + Verify + "boot-timeout: 5m }", "verification.boot-timeout", "needs 'boot: on'")]
    [InlineData(Items + Verify + "boot: on, boot-timeout: 0s }", "verification.boot-timeout", "from 1s to 24h")]
    [InlineData(Items + Verify + "boot: on, boot-memory: 1K }", "verification.boot-memory", "from 16M")]
    [InlineData(Items + Verify + "boot: on, boot-expect: ' ' }", "verification.boot-expect", "printable")]
    [InlineData(Items + Verify + "boot: on, boot-disk-bus: ide }", "verification.boot-disk-bus", "Use sata")]
    [InlineData(Items + "verification: { boot: on }", "verification.proof", "is required")]
    [InlineData("items: [{ directory: /srv }]\n" + Verify + "boot: on }", "verification.boot", "only to images")]
    public void Mistakes_name_the_key(string yaml, string key, string message)
    {
        var problem = Assert.Single(PolicyText.Read(Header + yaml, "p.yaml").Problems);

        Assert.Equal($"policies.gold.{key}", problem.Path);
        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
    }
}
