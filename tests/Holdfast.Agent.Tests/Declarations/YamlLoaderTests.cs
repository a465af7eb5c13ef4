using Holdfast.Agent.Declarations;
using Holdfast.Configuration;

namespace Holdfast.Agent.Tests.Declarations;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class YamlLoaderTests
{
    [Fact]
    public void Own_keys_win_over_merged_keys_and_earlier_sources_over_later_ones()
    {
        var result = Read(
            """
            x-base: &base { weight: 2, priority: 2, start-tier: 2 }
            x-big: &big { <<: *base, weight: 3 }
            roles:
              a: { priority: 5, <<: [*big, *base] }
              b: { <<: *base }
            """
        );

        Assert.Empty(result.Problems);
        Assert.Equal([(3, 5, 2), (2, 2, 2)], result.Roles.Select(role => (role.Weight, role.Priority, role.StartTier)));
        Assert.Contains(
            "no key '<<'",
            Assert.Single(Read("name: a\n'<<': { weight: 2 }").Problems).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("a: &a [*a]\n? *a\n: 1\n", 2, "has a key that is not a string")]
    [InlineData("? &a [*a]\n: 1\n", 1, "has a key that is not a string")]
    [InlineData("? *a\n: 1\nb: &a [*a]\n", 1, "has a key that is not a string")]
    [InlineData("roles: &a { <<: *a }", 1, "refers to itself: *a")]
    [InlineData("a: &a [*b]\nb: &b [*a]", 1, "refers to itself")]
    [InlineData("roles:\n  a: { <<: 5 }", 2, "takes a map or a list of maps")]
    [InlineData("roles:\n  a: *missing", 2, "missing")]
    [InlineData("name: a\nweight: 1\nweight: 2", 3, "the key 'weight' is given twice")]
    [InlineData("name: a\npossible-owners: [a, b\nweight: 1\n", 3, "The '[' at line 2, column 18 is still open")]
    [InlineData("name: a\nresources:\n\tp: {}", 3, "tab")]
    [InlineData("name: a\nresources:\n  p: x\n\tq: y", 4, "tab")]
    [InlineData("name: a\nschedule: @daily", 2, "begins with '@' must be quoted")]
    [InlineData("name: a\nschedule: */5 * * * *", 2, "begins with '*' must be quoted")]
    [InlineData("kind:\u00A0Job\nname: a", 2, "line 1 contains a no-break space")]
    [InlineData("name: a\n\0weight: 1", 2, "zero byte")]
    public void A_mistake_names_its_line(string yaml, int line, string message)
    {
        var problem = Assert.Single(Read(yaml).Problems);

        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
        Assert.Equal(line, problem.Line);
    }

    [Fact]
    public void Limits_count_every_use_of_an_alias()
    {
        static string Levels(int count, Func<int, string> level) =>
            string.Concat(Enumerable.Range(1, count).Select(level));
        var wide = "a0: &a0 x\n" + Levels(9, n => $"a{n}: &a{n} [{Levels(9, _ => $"*a{n - 1}, ")}]\n");
        var deep = "a0: &a0 x\n" + Levels(30, n => $"a{n}: &a{n} [*a{n - 1}]\n");
        var large = $"a: &a {new string('x', 100_000)}\nb: [{Levels(50, _ => "*a, ")}]";

        Assert.Contains("too many values", Assert.Single(Read(wide).Problems).Message, StringComparison.Ordinal);
        Assert.Contains("nested too deeply", Assert.Single(Read(deep).Problems).Message, StringComparison.Ordinal);
        Assert.Contains("4 MiB with aliases", Assert.Single(Read(large).Problems).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("roles:\n", "  r{0}: {{}}\n")]
    [InlineData("name: a\nresources:\n", "  r{0}: {{ type: process, command: [x] }}\n")]
    public void The_number_of_roles_and_resources_is_limited(string head, string entry)
    {
        var entries = Enumerable.Range(0, 10_001).Select(n => string.Format(null, entry, n));

        var problem = Assert.Single(Read(head + string.Concat(entries)).Problems);

        Assert.Contains("the limit is 10000", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Five_thousand_ordinary_roles_fit()
    {
        var roles = Enumerable
            .Range(0, 5000)
            .Select(n =>
                $$"""
                      orders-{{n}}:
                        preferred-owners: [node-a, node-b, node-c]
                        failback: window 02:00-04:00
                        resources:
                          address:
                            type: ip-address
                            address: 10.0.{{n / 250}}.{{n % 250 + 1}}/16
                          data:
                            type: disk
                            device: /dev/disk/by-id/wwn-0x600140512345{{n}}
                            target: /srv/orders-{{n}}
                          server:
                            type: process
                            command: [/usr/local/bin/orders, --config, /etc/orders/{{n}}.conf]
                            user: orders
                            depends-on: [address, data]
                            probes:
                              - { tcp: "10.0.{{n / 250}}.{{n % 250 + 1}}:8080", interval: 2s, timeout: 1s }

                    """
            );

        var result = Read("roles:\n" + string.Concat(roles));

        Assert.Empty(result.Problems);
        Assert.Equal(5000, result.Roles.Length);
    }

    [Fact]
    public void Every_one_character_change_loads_or_is_explained_with_a_place_and_no_type_name()
    {
        const string Valid =
            "%YAML 1.2\n---\nx-a: &a { weight: 1 }\nroles:\n  web:\n    <<: *a\n    resources:\n      p:\n"
            + "        type: !!str process\n        command: [a, 'b', \"\\u00e9\"]\n        user: >-\n          root\n";
        Assert.Empty(Read(Valid).Problems);

        foreach (var at in Enumerable.Range(0, Valid.Length))
        {
            foreach (
                var changed in "[]{}:,-?&*!|>'\"%@#\\\t\n "
                    .Select(c => Valid.Insert(at, $"{c}"))
                    .Append(Valid.Remove(at, 1))
                    .Append(Valid[..at])
            )
            {
                if (Record.Exception(() => YamlLoader.Load(changed)) is not { } thrown)
                    continue;

                var error = Assert.IsType<YamlLoadException>(thrown);
                Assert.True(error is { Line: > 0, Column: > 0 }, changed);
                Assert.DoesNotMatch(@"System\.|YamlDotNet|Exception|Idx:|[a-z](Start|End)\b", error.Message);
            }
        }
    }

    private static DeclarationResult Read(string yaml) => DeclarationReader.Read(yaml, "f", null);
}
