using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Tests.Api;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ContractCallsTests
{
    [Fact]
    public void Parameters_are_escaped_and_null_ones_are_omitted()
    {
        using var request = RoleApi.Rehearse.At("a/{b}?").With("freeze", null).With("on", "c&d").ToRequest();

        Assert.Equal("/v1/roles/a%2F%7Bb%7D%3F/rehearse?on=c%26d", request.RequestUri!.PathAndQuery);
    }

    [Theory]
    [InlineData(".")]
    [InlineData("..")]
    public void A_parameter_cannot_name_the_parent_object(string name) =>
        Assert.Equal(
            "name.invalid",
            Assert.Throws<HoldfastException>(() => RoleApi.RestartResource.At("web", name)).Code
        );

    [Fact]
    public void An_operation_of_the_management_service_goes_through_the_agent()
    {
        using var request = PolicyApi.Get.At("gold").ToRequest();

        Assert.Equal("/v1/management/service/api/v1/policies/gold", request.RequestUri!.PathAndQuery);
    }

    [Fact]
    public void A_call_that_does_not_match_its_contract_is_not_sent()
    {
        Assert.Throws<ArgumentException>(() => RoleApi.Delete.ToRequest());
        Assert.Throws<ArgumentException>(() => RoleApi.RestartResource.At("web"));
        Assert.Throws<ArgumentException>(() => ClusterApi.Apply.With("dry-run", true));
    }
}
