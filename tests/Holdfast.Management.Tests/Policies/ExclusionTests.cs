using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using static Holdfast.Management.Tests.Policies.PolicySamples;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ExclusionTests
{
    [Theory]
    [InlineData("directory: /srv, exclude-larger-than: big", "exclude-larger-than")]
    [InlineData("directory: /srv, exclude-larger-than: 0", "exclude-larger-than")]
    [InlineData("directory: /srv, exclude-file: excludes.txt", "exclude-file")]
    [InlineData("directory: /srv, iexclude: ['']", "iexclude")]
    [InlineData("image: /dev/vdb, node: a, exclude-caches: on", "exclude-caches")]
    public void An_invalid_exclusion_is_refused_with_its_key(string item, string key)
    {
        var yaml = $"{{ kind: Policy, name: p, items: [{{ {item} }}], vaults: [office], schedule: every 1h }}";

        Assert.Equal($"policies.p.items[0].{key}", Assert.Single(PolicyText.Read(yaml, "p.yaml").Problems).Path);
    }

    [Fact]
    public void A_policy_and_its_job_wait_for_nodes_that_know_the_keys()
    {
        var policy = Gold with { Things = [Gold.Things[0] with { Exclusions = new() { Caches = true } }] };

        var compiled = Compile(policy);

        Assert.Contains(("exclude-caches", 5), PolicyFormats.FindNewKeys(policy, compiled));
        var job = compiled.Jobs.Single(one => one.Purpose == "backup").Role;
        Assert.Contains(
            "exclude-caches",
            Assert.Throws<HoldfastException>(() => JobKinds.RequireFormat(job, 4)).Message
        );
    }

    [Fact]
    public void Empty_exclusions_are_not_stored() =>
        Assert.Null(
            (
                Gold.Things[0] with
                {
                    Exclusions = new() { Files = [], Caches = false },
                }
            ).Exclusions
        );
}
