using System.Text;
using Holdfast.Agent.Declarations;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using Holdfast.Hosting;

namespace Holdfast.Management.Tests.Secrets;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class MaskingTests
{
    [Theory]
    [InlineData("rest:https://me:s3@cret@host:8000/v", "rest:https://me:#@host:8000/v")]
    [InlineData("https://me:s3/cret@host/x", "https://me:#@host/x")]
    [InlineData("me:s3cret@tcp(db:3306)/shop Server=x;Pwd=s3cret", "me:#@tcp(db:3306)/shop Server=x;Pwd=#")]
    [InlineData(
        """{"password":"s3 cret","user":"me"} --requirepass s3""",
        """{"password":"#","user":"me"} --requirepass #"""
    )]
    [InlineData("ALTER USER a PASSWORD 's3 cret'", "ALTER USER a PASSWORD '#'")]
    [InlineData("redis://:s3cret@host", "redis://:#@host")]
    [InlineData("https://ghp_0123456789abcdefghij@host/x", "https://#@host/x")]
    [InlineData("--url=https://host/ping?token=s3cret", "--url=https://host/ping?token=#")]
    [InlineData("PGPASSWORD='s3 cret' pg_dump; DB_PASS=s3cret", "PGPASSWORD=# pg_dump; DB_PASS=#")]
    [InlineData("host=db password=s3,cret user=me", "host=db password=# user=me")]
    [InlineData("tool --api-key s3cret --verbose", "tool --api-key # --verbose")]
    [InlineData("curl -H 'Authorization: Bearer s3cret' -u me:s3cret x", "curl -H 'Authorization: Bearer #' -u me:# x")]
    [InlineData(
        "heartbeatUrl https://a/s3cret → https://b/s3cret: done",
        "heartbeatUrl https://a/# → https://b/#: done"
    )]
    public void A_recognizable_secret_is_masked_once(string text, string expected)
    {
        var masked = SecretText.Mask(text);

        Assert.Equal(expected.Replace("#", SecretText.Masked, StringComparison.Ordinal), masked);
        Assert.Equal(masked, SecretText.Mask(masked));
    }

    [Theory]
    [InlineData("--password-file /etc/key --password-file=sealed:0123456789abcdef")]
    [InlineData("Enter it with 'holdfast vault set NAME vaultPassword=-', or join with --token TOKEN.")]
    [InlineData("fence_ipmilan password=*** token=sealed-0123abcd")]
    [InlineData("rest:https://me@host:8000/v, sftp:me@host:/v, bypass=yes, password_encryption=md5")]
    [InlineData("psql --no-password shop --token-ttl 3600 --max-tokens=512: option --password requires an argument")]
    [InlineData("https://host:8000/users/me@example.org http://[::1]:8000/a@b")]
    public void Text_without_a_secret_stays(string text) => Assert.Equal(text, SecretText.Mask(text));

    [Fact]
    public void A_command_shows_the_path_of_a_vault_but_of_no_other_URL() =>
        Assert.Equal(
            $"curl https://host/{SecretText.Masked} --vault rest:https://host/office",
            SecretText.MaskCommand("curl https://host/T0/s3cret --vault rest:https://host/office")
        );

    [Theory]
    [InlineData("PGUSER", "postgres", false)]
    [InlineData("PGDATA", "/var/lib/postgresql/17", false)]
    [InlineData("PORT", "5432", false)]
    [InlineData("PGPASSWORD", "postgres", true)]
    [InlineData("DSN", "hunter2", true)]
    public void A_plain_value_is_a_secret_only_under_such_a_name(string name, string value, bool expected) =>
        Assert.Equal(expected, SecretText.MayBeSecret(name, value));

    [Fact]
    public void Output_shows_a_variable_instead_of_its_value()
    {
        Dictionary<string, string> variables = new()
        {
            ["PIN"] = "4711",
            ["KEY"] = "first (line)\nsecond line",
            ["MODE"] = "on",
            ["URL"] = "postgres://me:s3cret@db",
        };

        Assert.Equal(
            "${PIN} and 147110 on x${KEY}x ${URL}",
            SecretText.Redact("4711 and 147110 on xfirst (line)x s3cret", variables)
        );
    }

    [Fact]
    public async Task A_response_is_masked_across_writes_and_stays_json()
    {
        using var body = new MemoryStream();
        await using var stream = new MaskingStream(body);
        var line =
            """data: {"a":["x password=\"s3 cret\" ü"],"command":["t","--token","s3"],"url":"https://h/s3","n":1.0}""";

        foreach (var one in Encoding.UTF8.GetBytes(line + "\n"))
            await stream.WriteAsync(new[] { one });

        Assert.Equal(
            """data: {"a":["x password=# \u00FC"],"command":["t","--token","#"],"url":"https://h/#","n":1.0}""" + "\n",
            Encoding.UTF8.GetString(body.ToArray()).Replace(SecretText.Masked, "#", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_reference_is_written_as_it_was_read_and_every_string_stays_literal()
    {
        var role = Read(
            "{ A: { secret: db }, B: 'secret: db', C: '{ secret: db }', D: 'sealed:0123456789abcdef' }"
        ).Roles[0];

        Assert.Equal([("A", "db")], EnvironmentValues.ReferencesOf(role.Resources[0]));
        Assert.Equal(role, DeclarationReader.Read(DeclarationWriter.Write(role), "test", null).Roles[0]);
        Assert.Contains("A: {secret: db}", DeclarationWriter.Write(RoleMask.Of(role)), StringComparison.Ordinal);
        Assert.Equal(
            "format.not-yet",
            Assert.Throws<HoldfastException>(() => ResourceTypes.RequireFormat(role, 2)).Code
        );
    }

    [Theory]
    [InlineData("{ A: { secrets: db } }", "must be a string, or { secret: NAME }")]
    [InlineData("{ A: { secret: db, more: x } }", "must be a string, or { secret: NAME }")]
    [InlineData("{ A: { secret: Db } }", "does not name a secret")]
    [InlineData("{ HOLDFAST_A: { secret: db } }", "are reserved")]
    [InlineData("{ A: x, A.secret: db }", "has both")]
    public void A_malformed_reference_is_refused(string environment, string message) =>
        Assert.Contains(message, Assert.Single(Read(environment).Problems).Message, StringComparison.Ordinal);

    private static DeclarationResult Read(string environment) =>
        DeclarationReader.Read(
            $"{{ kind: Job, name: j, run: command, command: [sh], environment: {environment} }}",
            "test",
            null
        );
}
