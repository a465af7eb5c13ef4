using Holdfast.Cluster.Access;
using Holdfast.Contracts.Users;
using Holdfast.Management.People;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.People;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SecondFactorRulesTests
{
    // From RFC 6238, appendix B.
    private const string Seed = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";
    private const string Code = "081804";
    private static readonly DateTimeOffset At = DateTimeOffset.FromUnixTimeSeconds(1111111109);
    private static readonly SecondFactorRecord Factor = new("anna", "f1", 0, [SecondFactorRules.HashOf("abcde-fghjk")]);

    [Theory]
    [InlineData(-60, false)]
    [InlineData(-30, true)]
    [InlineData(0, true)]
    [InlineData(30, true)]
    [InlineData(60, false)]
    public void A_code_is_valid_for_one_step_either_way(int seconds, bool isValid) =>
        Assert.Equal(isValid, SecondFactorRules.Use(Factor, Seed, "081 804", At.AddSeconds(seconds)) is not null);

    [Fact]
    public void A_code_older_than_the_last_one_is_refused()
    {
        var used = SecondFactorRules.Use(Factor, Seed, "050471", At)!;

        Assert.Null(SecondFactorRules.Use(used, Seed, Code, At));
    }

    [Fact]
    public void A_recovery_code_works_once_however_it_is_typed()
    {
        var used = SecondFactorRules.Use(Factor, null, " ABCDE fghjk\n", At)!;

        Assert.Empty(used.RecoveryCodes);
        Assert.Null(SecondFactorRules.Use(used, null, "abcde-fghjk", At));
    }

    [Fact]
    public void A_verified_sign_in_fails_if_another_change_came_first()
    {
        var anna = new PersonRecord("anna", AccessLevel.Admin, "hash");
        var people = new PeopleRecord
        {
            People = [anna],
            SignIn = new() { Factors = [Factor] },
        };
        var attempt = new LocalSignIn.Attempt(new SignIn("anna", "p", Code: Code), anna, Factor, Seed, null, At);

        Assert.Equal("session.code-refused", Refusal(attempt.Apply(people, null)));
        Assert.Equal("session.refused", Refusal(people.With(anna with { Disabled = true })));
        Assert.Equal("session.refused", Refusal(people with { SignIn = new() }));

        string Refusal(PeopleRecord changed) =>
            Assert.Throws<HoldfastException>(() => attempt.Apply(changed, null)).Code;
    }

    [Fact]
    public void A_new_key_needs_a_timely_code_which_then_counts_as_used()
    {
        var clock = new StillClock(TimeProvider.System.GetUtcNow());
        var enrollments = new Enrollments("prod", clock);
        var shown = enrollments.Begin("anna");
        var code = Authenticator.CodeOf(shown.Key);

        var factor = enrollments.Confirm("anna", code);

        Assert.StartsWith(
            $"otpauth://totp/Holdfast%20prod:anna?secret={shown.Key}&",
            shown.Uri,
            StringComparison.Ordinal
        );
        Assert.Null(SecondFactorRules.Use(factor.Record, shown.Key, code, clock.Now));
        Assert.Equal(
            "second-factor.wrong-code",
            Assert.Throws<HoldfastException>(() => enrollments.Confirm("anna", "")).Code
        );
        clock.Now = shown.Expires;
        Assert.Equal(
            "second-factor.enrollment-expired",
            Assert.Throws<HoldfastException>(() => enrollments.Confirm("anna", code)).Code
        );
    }

    [Fact]
    public async Task Waiting_an_hour_earns_no_free_guesses_at_a_code()
    {
        var clock = new StillClock(At) { Step = TimeSpan.FromHours(1) };
        var throttle = new SignInThrottle(clock);
        for (var guess = 0; guess < Throttle.Free; guess++)
            await throttle.TryCodeAsync("anna", () => false, CancellationToken.None);
        clock.Step = TimeSpan.Zero;

        var refusal = await Assert.ThrowsAsync<HoldfastException>(() =>
            throttle.TryCodeAsync("anna", () => true, CancellationToken.None)
        );

        Assert.Equal("session.too-many-attempts", refusal.Code);
    }

    [Fact]
    public void A_newer_version_of_the_record_is_refused() =>
        Assert.Throws<HoldfastException>(() => PeopleStore.Known(new() { SignIn = new() { Version = 2 } }));
}
