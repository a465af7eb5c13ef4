using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Declarations;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Declarations;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ConfigurationTextTests
{
    // Some of these keys exclude each other, which only the validator minds.
    public const string EveryPolicyKey = """
        kind: Policy
        name: documents
        id: gold
        description: text
        suspended: true
        user: root
        items:
          - { database: orders, node: a, with: db, exclude: [x], file-systems: [xfs], allow-empty: on,
              iexclude: [x], exclude-file: [/x], iexclude-file: [/x], exclude-if-present: [x], exclude-caches: on,
              exclude-larger-than: 1G, sql-server: { database: d },
              server: { engine: mysql, data: /d, spool: /s, user: u, socket: /k, binary-log: on, option-file: /o,
                        password-secret: s, clone-directory: /c, programs: /p, accept-statements: on } }
        fleet:
          - { name: n, machines: m, label: l, paths: [/p], command: c, file: f, min-size: 1M, whole-machine: on,
              sql-server: { database: d }, image: /i, database: d, data: /d, engine: mysql, allow-empty: on,
              exclude: [x] }
        vaults: [office]
        copies:
          - { vault: cloud, schedule: every 2h, window: 22:00-06:00, bandwidth: 1M, rpo: 2d,
              retention: { keep: { last: 2 }, when: every 2d, delay: 2d } }
        schedule: { when: every 1h, preferred: [a], required: [a], jitter: 1m }
        consistency: crash
        retention: { keep: { last: 1 }, when: every 1d, delay: 1d }
        verification:
          { check: every 1d, read: 10%, verify: every 2d, scratch: /s, sample: 1M, max-age: 9d, boot: on,
            boot-expect: login, boot-timeout: 1m, boot-memory: 1G, boot-firmware: uefi, boot-disk-bus: virtio }
        rpo: 2h
        rto: 3h
        alert-channels: [ops]
        revision: none
        """;

    [Fact]
    public void Every_property_of_a_policy_is_exported()
    {
        var policy = PolicyText.Read(EveryPolicyKey, "p.yaml").Policies.Single();

        var again = PolicyText.Read(PolicyText.Write(policy, documentedKeys: true), "p.yaml").Policies.Single();

        var json = JsonSerializer.SerializeToNode(again, PolicyJson.Default.Policy);
        Assert.Equal(
            JsonSerializer.Serialize(policy, PolicyJson.Default.Policy),
            json!.ToJsonString(PolicyJson.Default.Options)
        );
        Assert.Empty(Unset(PolicyJson.Default.Policy, json, "policy"));
    }

    [Fact]
    public void Every_operation_that_stores_settings_is_exported_or_documented_as_left_out()
    {
        string[] exported =
        [
            "/alert-rules/{name}",
            "/channels/{name}",
            "/people/{name}",
            "/policies/{name}",
            "/report-schedules/{name}",
            "/second-factor",
            "/settings",
            "/sso",
            "/sso/links/{name}",
            "/sso/secret",
            "/vaults/{name}",
        ];

        // See "What is not exported" in docs/guides/configuration-in-git.md.
        string[] leftOut =
        [
            "/console-certificate",
            "/fleet/machines/{name}",
            "/nodes/{node}/settings",
            "/recovery-key/{fingerprint}",
            "/secrets/{name}",
        ];

        var stored = ContractCatalog.All.Where(one => one.Method == "PUT" && one.Servers.HasFlag(ApiServers.Rest));

        Assert.Empty(stored.Select(one => one.Path).Except([.. exported, .. leftOut]));
    }

    [Theory]
    [InlineData("{ kind: Vault, name: v, location: /v, password: hunter22 }", "vaults.v.password", "a reference")]
    [InlineData("{ kind: Vault, name: v, location: 'rest:https://u:hunter22@h/' }", "vaults.v.location", "'login'")]
    [InlineData("{ kind: Vault, name: v, location: /v, create: true }", "vaults.v.create", "no key 'create'")]
    [InlineData("{ kind: Vault, location: /v }", "name", "is required")]
    [InlineData("{ kind: User, name: u }", "users.u.level", "is required")]
    [InlineData("{ kind: User, name: u, level: admn }", "users.u.level", "admin")]
    [InlineData("{ kind: AlertRule, name: r, trigger: node-down, for: 2d }", "alert-rules.r.for", "1d")]
    [InlineData("{ kind: Settings, session: {} }", "settings.session", "did you mean 'sessions'")]
    [InlineData("kind: Settings\n---\nkind: Settings", "settings", "more than once")]
    [InlineData("{ kind: SignIn, sso-links: [{ user: u, subject: s }] }", "sign-in.sso", "is required")]
    public void A_mistake_is_reported_at_its_key_without_a_secret(string yaml, string path, string message)
    {
        var problem = Assert.Single(new ObjectDocuments(yaml).Problems);

        Assert.Equal(path, problem.Path);
        Assert.Contains(message, problem.Message);
        Assert.DoesNotContain("hunter22", problem.Message);
    }

    [Theory]
    [InlineData("kind: Settings")]
    [InlineData("\uFEFF---\r\nkind: Settings\r\n...\r\n")]
    [InlineData("")]
    [InlineData("%YAML 1.2\n---\nkind: Settings\n\n\n")]
    public void A_mistake_is_located_in_its_own_file(string first)
    {
        var files = new ConfigurationFiles([new("a.yaml", first), new("b.yaml", "kind: User\nname: u\nlevel: king")]);

        var problem = files.Locate(Assert.Single(new ObjectDocuments(files.Text).Problems));

        Assert.Equal(("b.yaml", 3), (problem.File, problem.Line));
    }

    private static IEnumerable<string> Unset(JsonTypeInfo type, JsonNode? value, string path)
    {
        if (
            value is null or JsonArray { Count: 0 } or JsonObject { Count: 0 }
            || value.ToJsonString() is "false" or "0"
        )
            return [path];
        return type.Kind switch
        {
            JsonTypeInfoKind.Enumerable => Unset(type.Options.GetTypeInfo(type.ElementType!), value[0], path),
            JsonTypeInfoKind.Object when value is JsonObject => type
                .Properties.Where(one => one.Get is not null)
                .SelectMany(one =>
                    Unset(type.Options.GetTypeInfo(one.PropertyType), value[one.Name], $"{path}.{one.Name}")
                ),
            _ => [],
        };
    }
}
