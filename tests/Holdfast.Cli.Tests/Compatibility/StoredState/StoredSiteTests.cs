using System.Text.Json.Nodes;

namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>Runs the cluster and the appliance that the build of c1d8ed89 created. README.md describes them.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade)]
public sealed class StoredSiteTests(SiteSandbox site) : IClassFixture<SiteSandbox>
{
    [Postgres15Fact]
    public async Task The_cluster_keeps_its_declarations_settings_and_history()
    {
        await site.RunAsync("eventually on a holdfast policy list; describe_cluster actual/cluster");
        var declarations = await site.RunAsync("on a holdfast diff -f /run/input/site.yaml --json");
        var policies = await site.RunAsync("on a holdfast diff -f /run/input/site-policies.yaml --json");

        new ReportComparer().AssertNothingIsLost(site.Resolve("expected/cluster"), site.Resolve("actual/cluster"));
        Assert.All(JsonNode.Parse(declarations)!["changes"]!.AsArray(), change =>
            Assert.Equal("unchanged", (string?)change!["action"])
        );
        ReportComparer.AssertJobsAreUnchanged(JsonNode.Parse(policies)!);
    }

    [Postgres15Fact]
    public Task Both_database_members_start_on_their_own_copies_and_replicate() =>
        site.RunAsync(
            """
            eventually database_replicates
            describe_orders 10.77.0.101 | same expected/orders
            PGOPTIONS='-c synchronous_commit=remote_apply' query 10.77.0.101 "insert into orders values (101, 'new')"
            for member in 10.77.0.11 10.77.0.12; do
              describe_orders $member | same <(cat expected/orders; echo '101|new')
            done
            describe_copies | same expected/copies
            """
        );

    [Postgres15Fact]
    public Task The_shared_volume_mounts_on_both_nodes_with_its_files() =>
        site.RunAsync(
            """
            for node in a b; do
              eventually on $node mountpoint /srv/data
              describe_tree_on $node /srv/data/tree | same expected/volume
            done
            on b sh -c 'echo new >/srv/data/new'
            on a cat /srv/data/new | same <(echo new)
            """
        );

    [Postgres15Fact]
    public Task The_cluster_sync_passes_on_an_edit_and_a_deletion_without_a_conflict() =>
        site.RunAsync(
            """
            eventually diff -r -x .holdfast files/east files/west || true
            describe_endpoint files/east | same expected/endpoint
            describe_endpoint files/west | same expected/endpoint
            """
        );

    [Postgres15Fact]
    [Slow]
    public Task An_unfinished_recovery_still_holds_its_role_and_resumes_at_its_second_step() =>
        site.RunAsync(
            """
            if on a holdfast role start documents 2>/run/scratch/refusal; then exit 90; fi
            grep -F '[role.recovering]' /run/scratch/refusal
            recover a volume documents --yes 2>&1 | tee /run/scratch/resumed
            grep -o '^\[./3\]' /run/scratch/resumed | diff <(printf '[2/3]\n[3/3]\n') -
            describe_tree_on a /srv/documents/tree | same expected/documents
            on a rm -r /srv/documents/tree/nested
            if recover a volume documents --yes >/run/scratch/repeated 2>&1; then exit 91; fi
            grep -F 'needs record format 3' /run/scratch/repeated
            recover a volume documents --yes --no-safety-copy
            describe_tree_on a /srv/documents/tree | same expected/documents
            """
        );

    // The appliance reaches the cluster with the addresses and the client certificate in the manifest.
    [Postgres15Fact]
    public async Task The_manifest_yields_the_plan_of_the_released_build()
    {
        await site.RunAsync("describe_plan actual/plan; describe_manifest | same expected/manifest");

        new ReportComparer().AssertNothingIsLost(site.Resolve("expected/plan"), site.Resolve("actual/plan"));
    }

    [Postgres15Fact]
    public Task A_stand_in_fails_back_with_what_was_written_to_the_appliance() =>
        site.RunAsync(
            """
            truncate -s 16M disks/repaired.img
            eventually on appliance holdfast recovery show "$(basename appliance/volumes/*).lun" --wait
            recover appliance failback --to /run/site/disks/repaired.img --device /run/site/disks/repaired.img --yes
            sha256sum <disks/repaired.img | same expected/shop
            """
        );
}
