using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using static Holdfast.Management.Tests.Policies.PolicySamples;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class VaultOverlapTests
{
    [Theory]
    [InlineData(ThingKind.Tree, "/srv", "/srv/vault", null, true)]
    [InlineData(ThingKind.Tree, "/srv/vault", "/srv/vault/", null, true)]
    [InlineData(ThingKind.Tree, "/", "/scratch/vault", null, true)]
    [InlineData(ThingKind.Tree, "/srv/va", "/srv/vault", null, false)]
    [InlineData(ThingKind.Tree, "/", "rest:https://far.example/srv", null, false)]
    [InlineData(ThingKind.Tree, "/srv", "/srv/vault", "/srv/vault", false)]
    [InlineData(ThingKind.Tree, "/srv", "/srv/vault", "/srv/vault/*", false)]
    [InlineData(ThingKind.Tree, "/srv", "/srv/old/vault", "ol?", false)]
    [InlineData(ThingKind.Tree, "/srv", "/srv/vault", "*.tmp", true)]
    [InlineData(ThingKind.Tree, "/srv", "/srv/vault", "/vault", true)]
    [InlineData(ThingKind.Tree, "/srv", "/srv/vault", "/srv/vault/locks", true)]
    [InlineData(ThingKind.Volume, "/", "/srv/vault", null, true)]
    [InlineData(ThingKind.Volume, "/", "/scratch/vault", null, false)] // Another file system.
    [InlineData(ThingKind.Node, "a", "/scratch/vault", null, true)]
    public void An_item_that_contains_its_vault_is_warned_about(
        ThingKind kind,
        string name,
        string location,
        string? exclude,
        bool warns
    )
    {
        var item = new PolicyThing
        {
            Kind = kind,
            Name = name,
            Node = kind == ThingKind.Node ? null : "a",
            Exclude = exclude is null ? [] : [exclude],
        };

        var compiled = PolicyCompiler.Compile(
            Gold with
            {
                Things = [item],
            },
            [Office with { Location = location }],
            PolicySamples.Inventory,
            Schema
        );

        Assert.Empty(compiled.Problems);
        Assert.Equal(
            warns,
            compiled.Warnings.Any(warning =>
                warning.Message.StartsWith("include vault office", StringComparison.Ordinal)
            )
        );
    }
}
