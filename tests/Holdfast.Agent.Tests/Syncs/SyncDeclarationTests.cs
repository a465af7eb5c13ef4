using System.Threading.Channels;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Syncs;
using Holdfast.Leash.Protocol;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Machines;
using Holdfast.Store.Registry;
using static Holdfast.Agent.Tests.Jobs.JobWorld;

namespace Holdfast.Agent.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncDeclarationTests
{
    private const string Head = "kind: Sync\nname: docs\n";
    private const string Two = "endpoints: { x: { node: a, path: /x }, y: { node: b, path: /y } }\n";
    private const string MultiWay = $"rule: multi-way\n{Two}";
    private const string WithX = "rule: multi-way\nendpoints:\n  x: { node: a, path: /srv/x }\n  y: ";

    [Theory]
    [InlineData(MultiWay)]
    [InlineData($"{MultiWay}locking: true\nuser: root\nbrake: off\nwindow: 22:00-06:00\ndesired: offline")]
    [InlineData(
        $"""
            rule: mirror
            source: y
            {Two}
            schedule: "0 2 * * *"
            timezone: Europe/Berlin
            exclude: ["*.tmp", "yes", "a b"]
            bandwidth: 10MiB
            keep-versions: 7d
            keep-size: 1.5G
            retries: {"{ transient: 1 }"}
            brake: {"{ max-percent: 20% }"}
            placement: {"{ preferred: [b], required: [a, b] }"}
            failback: at-once
            """
    )]
    public void A_sync_is_exported_as_a_document_that_means_the_same(string keys)
    {
        var role = Declared(Head + keys);
        var stored = RegistryJson.Encode(role, RegistryJson.Default.RoleSpec);

        var exported = DeclarationWriter.Write(RegistryJson.Decode(stored, RegistryJson.Default.RoleSpec));

        Assert.StartsWith(Head, exported, StringComparison.Ordinal);
        Assert.DoesNotContain("continuous", exported, StringComparison.Ordinal);
        Assert.Equal(role, Declared(exported));
    }

    [Fact]
    public void The_source_comes_first_and_a_diff_uses_the_keys_of_the_document()
    {
        var before = Declared($"{Head}rule: mirror\nsource: x\n{Two}");
        var after = Declared($"{Head}rule: mirror\nsource: y\n{Two.Replace("/y", "//y/z/", StringComparison.Ordinal)}");

        Assert.Equal(["y", "x"], after.Sync!.Endpoints.Select(endpoint => endpoint.Name));
        Assert.Equal(
            [new("syncs.docs.source", "x", "y"), new SpecChange("syncs.docs.endpoints.y.path", "/y", "/y/z")],
            SpecDiff.Between(before, after)
        );
    }

    [Theory]
    [InlineData(Two, "rule", "is missing")]
    [InlineData($"rule: mirror\n{Two}", "source", "x or y")]
    [InlineData($"rule: mirror\nsource: z\n{Two}", "source", "'z'")]
    [InlineData($"{MultiWay}source: x", "source", "does not apply")]
    [InlineData("rule: multi-way\nendpoints: { x: { node: a, path: /x } }", "endpoints", "2 to 16")]
    [InlineData($"{WithX}{{ node: b, path: srv }}", "endpoints.y.path", "absolute")]
    [InlineData($"{WithX}{{ node: b, path: / }}", "endpoints.y.path", "root directory")]
    [InlineData($"{WithX}{{ node: b, path: /a/../b }}", "endpoints.y.path", "..")]
    [InlineData($"{WithX}{{ node: b, role: r, path: /y }}", "endpoints.y", "either node")]
    [InlineData($"{WithX}{{ node: a, path: /srv//x/y }}", "endpoints.y", "overlaps /srv/x")]
    [InlineData($"rule: copy\nsource: x\nuser: root\n{Two}locking: true", "locking", "multi-way")]
    [InlineData($"{MultiWay}user: root\nlocking: true\nschedule: every 1h", "locking", "schedule")]
    [InlineData($"{MultiWay}locking: true", "locking", "user: root")]
    [InlineData($"{MultiWay}jitter: 5m", "jitter", "monitor")]
    [InlineData($"{MultiWay}schedule: often", "schedule", "cron")]
    [InlineData($"{MultiWay}keep-size: 50", "keep-size", "at least 1M")]
    [InlineData($"{MultiWay}keep-versions: 1h", "keep-versions", "1d to")]
    [InlineData($"{MultiWay}brake: {{ max-percent: 101 }}", "brake.max-percent", "1 to 100")]
    [InlineData($"{MultiWay}excludes: [a]", "excludes", "did you mean 'exclude'")]
    public void A_mistake_is_reported_once_with_its_key_and_line(string keys, string key, string message)
    {
        var problem = Assert.Single(DeclarationReader.Read(Head + keys, "sync.yaml", null).Problems);

        Assert.Equal($"syncs.docs.{key}", problem.Path);
        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
        Assert.NotEqual(0, problem.Line);
    }

    [Fact]
    public void Only_a_token_that_may_apply_a_sync_may_try_an_unsaved_one()
    {
        Assert.Equal(PolicyApi.Apply.Areas.Order(), SyncApi.TestDeclaration.Areas.Order());
        Assert.Equal(PolicyApi.Apply.Areas.Order(), SyncApi.PreviewDeclaration.Areas.Order());
    }

    [Fact]
    public void A_cluster_refuses_what_would_break_or_replace_a_sync() => SimulationRun.Play(1, async simulation =>
        {
            var cluster = await SimulatedCluster.StartAsync(simulation, ["a", "b", "c"]);
            var node = cluster["a"];
            var operations = node.Agent!.Operations;
            var leash = new SimulatedLeashConnection(
                simulation,
                node.Leash,
                Channel.CreateUnbounded<LeashEvent>().Reader
            );
            var declaring = new Declaring(node.Name, operations, leash, LonelyPeers.Instance, null)
            {
                CheckSyncs = (_, _) => Task.FromResult<IReadOnlyList<string>>([]),
            };
            var files = Declared(
                "name: files\ndesired: offline\nresources: { d: { type: disk, device: /dev/none, target: /mnt/f } }"
            );
            await operations.DeclareAsync([(files, 0)], default);
            const string Sync = $"{Head}desired: offline\n{WithX}";
            const string Valid = $"{Sync}{{ role: files, path: /mnt/f/docs }}";

            await SetFormatAsync(1);
            await RefusedAsync(() => ApplyAsync(Valid), "record format 2");
            await SetFormatAsync(2);
            await RefusedAsync(() => ApplyAsync($"{Sync}{{ node: z, path: /y }}"), "node 'z'");
            await RefusedAsync(() => ApplyAsync($"{Sync}{{ role: file, path: /y }}"), "'files'");
            await RefusedAsync(() => ApplyAsync($"{Sync}{{ role: files, path: /srv }}"), "when both are on a");
            await RefusedAsync(() => ApplyAsync($"{Sync}{{ node: b, path: /mnt/f/docs }}"), "use role: files");
            await RefusedAsync(
                () => ApplyAsync(Valid.Replace("name: docs", "name: files", StringComparison.Ordinal)),
                "already a role"
            );
            await RefusedAsync(() => ApplyAsync("{ kind: Job, name: j, run: sync }"), "kind: Sync");
            await SetFormatAsync(SyncEndpointSpec.MembershipFormat);
            var offDisk = await declaring.ApplyAsync($"{Sync}{{ role: files, path: /y }}", dryRun: true, default);
            Assert.Contains("not on a disk", Assert.Single(offDisk.Warnings!), StringComparison.Ordinal);
            Assert.Empty(cluster.View().Syncs());

            var created = await declaring.ApplyAsync(Valid, dryRun: false, default);
            Assert.Equal((true, null), (Assert.Single(created.Changes).IsSync, created.Warnings));
            var mirror = Valid
                .Replace("name: docs", "name: m\nsource: x", StringComparison.Ordinal)
                .Replace("/srv/x", "/srv/other", StringComparison.Ordinal)
                .Replace("multi-way", "mirror", StringComparison.Ordinal);
            var shared = Assert.Single((await declaring.ApplyAsync(mirror, dryRun: true, default)).Warnings!);
            Assert.StartsWith("syncs.m.endpoints.y: sync docs writes to /mnt/f/docs", shared, StringComparison.Ordinal);
            await RefusedAsync(
                () => ApplyAsync("{ kind: Job, name: docs, run: command, command: a }"),
                "already a sync"
            );
            await RefusedAsync(() => operations.DeleteRoleAsync(new("docs"), default), "is a sync");
            await RefusedAsync(() => operations.DeleteRoleAsync(new("files"), default), "endpoint of sync docs");
            await RefusedAsync(() => declaring.AddResourceAsync(new("docs"), "p: {}", default), "is a sync");
            await RefusedAsync(
                () => operations.UpdateResourceAsync(new("docs"), JobDeclaration.Resource, job => job, default),
                "is a sync"
            );

            Task ApplyAsync(string yaml) => declaring.ApplyAsync(yaml, dryRun: false, default);

            async Task SetFormatAsync(int format)
            {
                var settings = cluster.View().Settings! with { Format = format };
                await cluster.WriteAsync(RegistryKeys.Settings, settings, RegistryJson.Default.ClusterSettings);
                await simulation.Delay(TimeSpan.FromSeconds(1));
            }
        });

    private static async Task RefusedAsync(Func<Task> action, string message) =>
        Assert.Contains(
            message,
            (await Assert.ThrowsAsync<HoldfastException>(action)).Message,
            StringComparison.Ordinal
        );
}
