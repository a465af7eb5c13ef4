using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class DatabaseSecretsTests
{
    [Fact]
    public void Members_that_ask_at_once_get_the_same_sealed_secrets() => SimulationRun.Play(1, async simulation =>
        {
            var (cluster, key) = (
                await SimulatedCluster.StartAsync(simulation, ["a"]),
                RandomNumberGenerator.GetBytes(32)
            );
            var store = new DatabaseSecretStore(cluster.Registry, _ => Task.FromResult((key, 0L)), TimeProvider.System);

            var all = await Task.WhenAll(
                store.GetOrCreateAsync(new("db@a"), default),
                store.GetOrCreateAsync(new("db@b"), default)
            );

            var secrets = Assert.Single(all.Distinct());
            var stored = (await cluster.Registry.Store.ReadAsync(RegistryKeys.Secrets, default)).Records[
                "secrets/postgresql.db"
            ];
            Assert.DoesNotContain(
                secrets.AdminPassword,
                $"{secrets}{Encoding.UTF8.GetString(stored.Value.Span)}",
                StringComparison.Ordinal
            );
            key = RandomNumberGenerator.GetBytes(32);
            var refusal = await Assert.ThrowsAsync<HoldfastException>(() => store.GetOrCreateAsync(new("db"), default));
            Assert.Equal("database.credentials-sealed", refusal.Code);
        });

    [Fact]
    public void Secrets_are_not_sealed_with_a_key_that_was_rotated_meanwhile() =>
        SimulationRun.Play(1, async simulation =>
        {
            var cluster = await SimulatedCluster.StartAsync(simulation, ["a"]);
            var current = (Key: RandomNumberGenerator.GetBytes(32), Revision: 0L);
            Queue<(byte[], long)> outdated = new([(RandomNumberGenerator.GetBytes(32), 1L)]);
            var store = new DatabaseSecretStore(
                cluster.Registry,
                _ => Task.FromResult<(byte[], long)>(outdated.TryDequeue(out var key) ? key : current),
                TimeProvider.System
            );

            var created = await store.GetOrCreateAsync(new("db"), default);

            // A rotation between reading the secret and reading the key is retried too.
            outdated.Enqueue((RandomNumberGenerator.GetBytes(32), 1L));
            Assert.Equal(created, await store.FindAsync(new("db"), default));
        });

    [Fact]
    public void A_server_certificate_is_valid_for_its_hosts_and_only_under_its_own_database()
    {
        var now = TimeProvider.System.GetUtcNow();
        var (own, other) = (DatabaseSecrets.Generate(new("db"), now), DatabaseSecrets.Generate(new("db"), now));
        var (pem, key) = own.IssueServerCertificate(new("a"), ["10.0.0.101", "2001:db8::1"]);
        using var certificate = X509Certificate2.CreateFromPem(pem, key);

        Assert.All((string[])["a", "10.0.0.101", "2001:db8::1"], host =>
            Assert.True(certificate.MatchesHostname(host))
        );
        Assert.Equal((true, false), (IsTrusted(own), IsTrusted(other)));

        bool IsTrusted(DatabaseSecrets secrets)
        {
            using var chain = new X509Chain();
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
            chain.ChainPolicy.CustomTrustStore.ImportFromPem(secrets.CaCertificate);
            return chain.Build(certificate);
        }
    }
}
