using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Agent.Access;
using Holdfast.Agent.Fencing;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Cluster;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Fencing;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class FenceSecretsTests
{
    private const string Power = "fence_test plug=1 secret_key=sesame";

    [Theory]
    [InlineData("secret_key=a=b")]
    [InlineData("access-key=a")]
    [InlineData("community=***a")]
    [InlineData("token=a")]
    [InlineData("apikey=a")]
    [InlineData("hexadecimal_kg=a")]
    [InlineData("proxy=http://user:a@proxy.example")]
    public void A_secret_option_is_masked(string option) =>
        Assert.Equal($"fence_x {option.Split('=')[0]}=*** plug=1", FenceSecrets.Mask($"fence_x {option} plug=1"));

    [Theory]
    [InlineData("fence_x key=1 token_file=/t password_script=/s auth=md5 proxy=http://proxy.example:3128")]
    [InlineData("power fence_x token=sealed-0123abcd (was fence_x token=***).")]
    [InlineData("description a token=ring")]
    public void Other_text_is_kept(string text) => Assert.Equal(text, FenceSecrets.MaskQuoted(text));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_secret_is_shown_nowhere_and_survives_an_edit_of_what_was_shown(int format) =>
        SimulationRun.Play(1, async simulation =>
        {
            var node = await TestNode.StartAsync(simulation, format);

            var said = await node.SetAsync(Power);
            said += await node.SetAsync(node.Shown.Replace("plug=1", "plug=2", StringComparison.Ordinal));
            said += (await Assert.ThrowsAsync<HoldfastException>(() => node.SetAsync($"typo_{Power}"))).Message;
            await Assert.ThrowsAsync<HoldfastException>(() => node.SetAsync("fence_test token=***"));

            var audited = AuditTrail.WithoutPassword(JsonSerializer.SerializeToUtf8Bytes(new { power = Power }));
            var visible = said + node.Shown + node.Events + Encoding.UTF8.GetString(audited);
            Assert.DoesNotContain("sesame", visible, StringComparison.Ordinal);
            Assert.Equal("fence_test plug=2 secret_key=sesame", await node.OpenAsync());
            Assert.Equal(format == 1, node.Stored.Contains("sesame", StringComparison.Ordinal)); // For older nodes.

            await node.SetAsync("fence_test plug=2");
            Assert.Empty((await node.Cluster.Registry.Store.ReadAsync(RegistryKeys.Secrets, default)).Records);
        });

    [Fact]
    public void A_secret_stored_in_clear_is_sealed_when_the_upgrade_is_finished() =>
        SimulationRun.Play(1, async simulation =>
        {
            var node = await TestNode.StartAsync(simulation, format: 1);
            await node.SetAsync(Power);
            await node.MigrateAsync();
            Assert.Equal(Power, node.Stored);

            await node.SetFormatAsync(2);
            await node.MigrateAsync();

            Assert.DoesNotContain("sesame", node.Stored + node.Events, StringComparison.Ordinal);
            Assert.Equal(Power, await node.OpenAsync());
            Assert.False(RestorePlan.Covers(RegistryKeys.FenceOptions + "a")); // An older backup must not delete it.
        });

    [Fact]
    public void A_role_stored_without_its_fencing_is_corrected() => SimulationRun.Play(1, async simulation =>
        {
            var node = await TestNode.StartAsync(simulation, format: 1);
            var declared = TestRole.Of("{ type: ocf, agent: 'ocf:test:Pool', fence: power }");
            var role = declared with { Desired = DesiredState.Offline };
            await node.Cluster.DeclareAsync(role with { NeedsConfirmedEnd = false, FencedByPower = false });
            await simulation.Delay(TimeSpan.FromSeconds(1));

            await node.MigrateAsync();

            Assert.Equal(role, node.Cluster.View().Roles[role.Name].Value);
            Assert.Contains("role.fencing-enabled", node.Events, StringComparison.Ordinal);
        });

    private sealed class TestNode(SimulationRun simulation, SimulatedCluster cluster)
    {
        private static readonly NodeName Name = new("a");
        private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);

        public SimulatedCluster Cluster => cluster;

        public string Shown => Settings.Show(Name).Settings.Power!;

        public string Stored => cluster.View().SettingsOf(Name).Power!;

        public string Events => string.Join('\n', cluster["a"].Journal.Last(100));

        private NodeSettingsOperations Settings =>
            new(cluster["a"].Agent!.Operations, cluster.Registry, cluster["a"].Journal, KeyAsync);

        public static async Task<TestNode> StartAsync(SimulationRun simulation, int format)
        {
            var node = new TestNode(simulation, await SimulatedCluster.StartAsync(simulation, ["a", "b"]));
            await node.SetFormatAsync(format);
            return node;
        }

        public async Task SetFormatAsync(int format)
        {
            var settings = cluster.View().Settings! with { Format = format };
            await cluster.WriteAsync(RegistryKeys.Settings, settings, RegistryJson.Default.ClusterSettings);
            await simulation.Delay(TimeSpan.FromSeconds(1));
        }

        public Task<string> SetAsync(string power) =>
            Settings.PutAsync(Name, JsonSerializer.SerializeToElement(new { power }), default);

        public Task<string> OpenAsync() =>
            SealedFenceOptions.OpenAsync(Name, Stored, cluster.Registry, KeyAsync, default);

        public Task MigrateAsync()
        {
            var (agent, journal) = (cluster["a"].Agent!, cluster["a"].Journal);
            var migration = new FencingMigration(
                Name,
                agent.Feed,
                agent.Operations,
                Settings,
                journal,
                simulation.Time
            );
            return migration.MigrateAsync(default);
        }

        private Task<(byte[] Key, long Revision)> KeyAsync(CancellationToken _) => Task.FromResult((_key, 0L));
    }
}
