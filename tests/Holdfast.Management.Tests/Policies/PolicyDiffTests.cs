using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicyDiffTests
{
    [Fact]
    public void Joining_two_entries_of_a_list_is_a_change()
    {
        var change = Assert.Single(Between(Excluding("a, b"), Excluding("'a b'")));

        Assert.Equal(("[a b]", "[\"a b\"]"), (change.Before, change.After));
    }

    [Fact]
    public void A_secret_with_a_space_is_masked_completely()
    {
        var change = Assert.Single(Between(Running("dump"), Running("dump --password \"first second\"")));

        Assert.Contains("--password", change.After);
        Assert.DoesNotContain("first", change.After);
        Assert.DoesNotContain("second", change.After);
    }

    private static IReadOnlyList<FieldChange> Between(string before, string after) =>
        PolicyDiff.Between(Read(before), Read(after));

    private static Policy Read(string keys) =>
        PolicyDesk.PoliciesIn($"{{ kind: Policy, name: p, vaults: [v], {keys} }}").Single();

    private static string Excluding(string patterns) =>
        $"schedule: every 1h, items: [{{ directory: /srv, exclude: [{patterns}] }}]";

    private static string Running(string command) =>
        $"schedule: {{ when: every 1h, pre-command: '{command}' }}, items: [{{ directory: /srv }}]";
}
