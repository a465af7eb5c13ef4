using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>A trial node without root, beyond the console's first steps.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class OrdinaryAccountTests
{
    private static readonly string[] KindsInOrder = ["backup", "check", "proof", "prune"];

    [RootFact]
    public async Task Every_job_of_a_policy_completes()
    {
        using var account = new TrialAccount();
        var (node, policy) = (account.CreateNode(), Path.Join(account.Home, "policy.yaml"));
        try
        {
            await node.InitializeAsync();
            var name = (await node.Admin.GetAsync("agent")).Field("node");
            await account.RunAsync("vault", "create", "office", $"location={account.Home}/vault", $"node={name}");
            await File.WriteAllTextAsync(
                policy,
                $$"""
                kind: Policy
                name: gold
                items: [{ directory: {{account.Data}}, node: {{name}} }]
                vaults: [office]
                schedule: on-demand
                retention: { keep: { last: 1 } }
                verification: { check: "0 4 * * 6", read: 50%, verify: "0 5 * * 6", scratch: /var/tmp }
                """
            );
            await account.RunAsync("apply", "-f", policy);

            var jobs = JsonElement.Parse(await account.RunAsync("job", "list", "--json")).EnumerateArray();
            foreach (var kind in KindsInOrder)
                await account.RunAsync(
                    "job",
                    "run",
                    jobs.Single(job => job.Field("kind") == kind).Field("name"),
                    "--wait"
                );
        }
        finally
        {
            await node.DisposeAsync();
        }
    }
}
