using Holdfast.Cli.Databases.Replicated;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class MemberFailuresTests
{
    /// <summary>A letter is the member's state for five seconds: failed, down, cloning or standby.</summary>
    [Theory]
    [InlineData("ffffffff", true)]
    [InlineData("dddddddd", true)]
    [InlineData("fcfcfccff", true)] // Every attempt fails.
    [InlineData("fccccccccf", false)]
    [InlineData("ffffsffff", false)]
    public void Only_a_lasting_failure_ends_the_wait(string states, bool isLasting)
    {
        var failures = new MemberFailures();

        var verdicts = states.Select(
            (state, step) => failures.IsLasting("a", StateOf(state), TimeSpan.FromSeconds(5 * step))
        );

        Assert.Equal(isLasting, verdicts.Contains(true));
    }

    private static DatabaseMemberState StateOf(char letter) =>
        letter switch
        {
            'f' => DatabaseMemberState.Failed,
            'd' => DatabaseMemberState.Down,
            'c' => DatabaseMemberState.Cloning,
            _ => DatabaseMemberState.Standby,
        };
}
