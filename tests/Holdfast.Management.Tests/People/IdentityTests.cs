using System.Text.Json;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Users;
using Holdfast.Management.Api;
using Holdfast.Management.People;
using Holdfast.Management.People.Sso;
using static Holdfast.Cluster.Access.AccessLevel;

namespace Holdfast.Management.Tests.People;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class IdentityTests
{
    private const string Fingerprint = "AB12AB12AB12AB12AB12AB12AB12AB12AB12AB12AB12AB12AB12AB12AB12AB12";

    private const string Issuer = "https://id.example.org";
    private static readonly DateTimeOffset Now = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly SsoSettings Sso = new(
        Issuer,
        "holdfast",
        "https://holdfast.example.org",
        [new("all", Viewer), new("ops", Admin)]
    );
    private static readonly PersonRecord Anna = new("anna", Admin, "hash");

    [Theory]
    [InlineData("all ops", Admin)]
    [InlineData("all other", Viewer)]
    [InlineData("OPS admin", None)]
    public void The_highest_mapped_group_decides(string groups, AccessLevel level) =>
        Assert.Equal(level, Identities.LevelOf(World(groups), User().Id));

    [Fact]
    public void A_person_is_an_issuer_and_a_subject_and_not_a_name()
    {
        var renamed = SsoRules.UserOf(Sso, new("17", "user root\n\u202Ex", []), Now);

        Assert.Equal(User().Id, renamed.Id);
        Assert.Equal($"{renamed.Id} (user root  x)", Identities.AuditNameOf(renamed));
        Assert.NotEqual(User().Id, Identities.SsoIdOf(Issuer, "18"));
        Assert.NotEqual(User().Id, Identities.SsoIdOf(Issuer + "/other", "17"));
    }

    [Fact]
    public void Linked_accounts_and_their_tokens_are_one_person()
    {
        var people = World("ops", linked: true);

        foreach (var (own, other) in ((string, string)[])[("anna", User().Id), (User().Id, "anna")])
        {
            Assert.True(Identities.OfSession(people, new("h", own, "c", Now), "")!.Is(other));
            Assert.True(Identities.OfToken(people, Token(own), Admin, "")!.Is(other));
            Assert.False(Identities.OfSession(World("ops"), new("h", own, "c", Now), "")!.Is(other));
        }
    }

    [Fact]
    public void A_link_grants_nothing_but_passes_on_that_a_user_is_disabled()
    {
        Assert.Equal(Viewer, Identities.LevelOf(World("all", linked: true), User().Id));
        Assert.Equal(
            None,
            Identities.LevelOf(World("ops", linked: true).With(Anna with { Disabled = true }), User().Id)
        );
    }

    [Fact]
    public void A_token_is_limited_by_its_owner()
    {
        Assert.Equal(Viewer, Identities.OwnerLevelOf(World("all"), Token(User().Id), AccessRecord.Empty));
        Assert.Equal(None, Identities.OwnerLevelOf(World("other"), Token(User().Id), AccessRecord.Empty));
        Assert.Equal(None, Identities.OwnerLevelOf(World("all"), Token("deleted"), AccessRecord.Empty));
        Assert.Equal(Admin, Identities.OwnerLevelOf(World("all"), Token("user root"), AccessRecord.Empty));
        Assert.Null(Identities.OfToken(World("all"), Token("deleted"), None, ""));
    }

    [Theory]
    [InlineData("user daemon", "user:daemon", null)]
    [InlineData("user daemon", "group:daemon", null)]
    [InlineData("certificate ci", "certificate:" + Fingerprint, "ci")]
    public void The_token_of_a_granted_account_follows_the_grant(string owner, string subject, string? label)
    {
        var grants = AccessRecord.Empty.With(new AccessGrant(subject, Operator, label));

        Assert.Equal(Operator, Identities.OwnerLevelOf(World("all"), Token(owner), grants));
        Assert.Equal(None, Identities.OwnerLevelOf(World("all"), Token(owner), AccessRecord.Empty));
    }

    [Fact]
    public void A_new_user_with_an_old_name_inherits_no_token()
    {
        var people = UserChanges.Save(new() { Tokens = [Token("anna")] }, Anna);

        Assert.Equal(None, Identities.OwnerLevelOf(people, people.Tokens.Single(), AccessRecord.Empty));
    }

    [Fact]
    public void The_token_of_an_SSO_user_expires_within_30_days_of_the_sign_in()
    {
        var later = Now.AddDays(20);

        Assert.Equal(Now.AddDays(30), TokenExpiry.Of(null, 400, User(), later));
        Assert.Throws<HoldfastException>(() => TokenExpiry.Of(Now.AddDays(31), 400, User(), later));
        Assert.Equal(later.AddDays(7), TokenExpiry.Of(null, 7, null, later));
    }

    [Fact]
    public void A_session_counts_only_with_the_factor_that_its_user_has_now()
    {
        var people = World("ops");
        people = people with
        {
            SignIn = people.SignIn.WithFactor("anna", new("anna", "new", 0, [])) with { RequireSecondFactor = true },
        };

        Assert.NotNull(Identities.OfSession(people, new("h", "anna", "c", Now, "new"), ""));
        Assert.Null(Identities.OfSession(people, new("h", "anna", "c", Now, "old"), ""));
        Assert.Null(Identities.OfSession(people, new("h", "anna", "c", Now), ""));
        Assert.NotNull(Identities.OfSession(people, new("h", User().Id, "c", Now), ""));
    }

    [Fact]
    public void Only_users_without_sessions_or_tokens_make_room_at_the_limit()
    {
        var full = new PeopleRecord
        {
            SignIn = new()
            {
                SsoUsers = [.. Enumerable.Range(0, SsoRules.MostUsers).Select(id => User() with { Id = $"sso:{id}" })],
            },
        };

        Assert.Throws<HoldfastException>(() => SsoRules.WithUser(full, User() with { LastSignIn = Now.AddDays(30) }));
        Assert.Single(SsoRules.WithUser(full, User() with { LastSignIn = Now.AddDays(32) }).SignIn.SsoUsers);
    }

    [Theory]
    [InlineData("/jobs?tab=a", "/jobs?tab=a")]
    [InlineData("//example.org", "/")]
    [InlineData("/\\example.org", "/")]
    [InlineData("/\t/example.org", "/")]
    [InlineData("https://example.org", "/")]
    public void A_sign_in_returns_only_to_the_console(string requested, string path) =>
        Assert.Equal(path, SsoRules.ReturnPathOf(requested));

    [Fact]
    public void Every_mistake_in_the_settings_is_named()
    {
        var wrong = new SsoSettings(
            "http://id.example.org",
            " ",
            "https://h/console",
            [new("a", None), new("a", Admin), null!],
            "",
            ["a b"]
        );

        var error = Assert.Throws<HoldfastException>(() => SsoValidator.Validate(wrong));

        Assert.Equal(
            "issuer clientId consoleUrl groupsClaim groups[0].level groups[1].name groups[2].name scopes",
            string.Join(' ', error.Message.Split('\n').Select(line => line.Split(':')[0]))
        );
    }

    [Fact]
    public void Only_a_long_lived_token_in_use_warns_before_it_expires()
    {
        var token = Token("anna") with { Expires = Now.AddDays(6), Created = Now.AddDays(-80) };
        TokenRecord[] tokens =
        [
            token,
            token with
            {
                Id = "unused",
            },
            token with
            {
                Id = "short-lived",
                Created = Now.AddDays(-1),
            },
            token with
            {
                Id = "later",
                Expires = Now.AddDays(8),
            },
        ];

        var signals = SignInSignals.ExpiringTokens(tokens, id => id == "unused" ? null : Now.AddDays(-1), Now);

        Assert.Equal("token:t1", Assert.Single(signals).Subject);
    }

    // A waiting approval of a change to a user holds a hash of this text.
    [Fact]
    public void A_released_user_is_read_with_the_same_stamp()
    {
        var people = JsonSerializer.Deserialize(
            """{"people":[{"name":"anna","level":"admin","password":"hash","oneTime":false,"disabled":false,"passwordBy":"anna"}],"tokens":[]}""",
            ManagementJson.Default.PeopleRecord
        )!;

        Assert.NotNull(Identities.OfSession(people, new("h", "anna", "c", Now), ""));
        Assert.Equal(
            "PersonRecord { Name = anna, Level = Admin, Password = hash, OneTime = False, Disabled = False, PasswordBy = anna }",
            people.Find("anna")!.ToString()
        );
    }

    private static SsoUserRecord User(string groups = "") =>
        SsoRules.UserOf(Sso, new("17", "anna", groups.Split(' ')), Now);

    private static TokenRecord Token(string by) => new("t1", "ci", Admin, "hash", Now.AddDays(1), by);

    private static PeopleRecord World(string groups, bool linked = false) =>
        new()
        {
            People = [Anna],
            SignIn = new()
            {
                Sso = Sso,
                SsoUsers = [User(groups)],
                Links = linked ? [new("anna", Issuer, "17")] : [],
            },
        };
}
