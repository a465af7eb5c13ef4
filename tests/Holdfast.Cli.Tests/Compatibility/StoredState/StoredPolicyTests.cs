using System.Text.Json.Nodes;

namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>Runs the cluster and the policies that the build of 448f6733 created. README.md describes them.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade), Slow]
public sealed class StoredPolicyTests(RetentionSandbox site) : IClassFixture<RetentionSandbox>
{
    [Postgres15Fact]
    public async Task The_cluster_keeps_its_policies_its_replicated_disk_and_the_changes_made_by_hand()
    {
        await site.RunAsync("describe_records actual/cluster");
        var declarations = await site.RunAsync("on a holdfast diff -f /run/input/retention.yaml --json");

        new ReportComparer().AssertNothingIsLost(site.Resolve("expected/cluster"), site.Resolve("actual/cluster"));
        Assert.All(JsonNode.Parse(declarations)!["changes"]!.AsArray(), change =>
            Assert.Equal("unchanged", (string?)change!["action"])
        );
    }

    [Postgres15Fact]
    public Task The_newest_backup_of_each_policy_of_files_is_restored() =>
        site.RunAsync(
            """
            export HOLDFAST_VAULT=stored
            dump() { holdfast dump latest "$2" --host "$(job_of "$1" backup)"; }
            holdfast restore latest:/run/site/documents --host "$(job_of stopped backup)" --target restored
            describe_tree restored | same expected/documents
            for policy in volume node machine; do dump $policy /day | same documents/day; done
            dump shared-volume /srv/files/day | same documents/day
            holdfast export latest --host "$(job_of image image)" --format raw --target image.raw
            same disks/image.img <image.raw
            holdfast restore latest:/run/site/documents --vault offsite/fleet/laptop --target from-laptop
            describe_tree from-laptop | same expected/documents
            """
        );

    [Postgres15Fact]
    public Task A_role_starts_only_with_its_recorded_file_system() =>
        site.RunAsync(
            """
            mv disks/records.img disks/records.original
            mkfs.ext4 -q disks/records.img 16M
            if on a holdfast role start records --wait; then exit 90; fi
            on a holdfast role show records | grep -F "$(<expected/records-uuid)"

            on a holdfast role stop records --wait
            mv disks/records.original disks/records.img
            on a holdfast role start records --wait
            on b cat /srv/records/letter | same documents/letter
            """
        );

    [Postgres15Fact]
    public Task A_job_writes_only_to_its_recorded_vault() =>
        site.RunAsync(
            """
            mv usb usb.original
            holdfast vault init --vault usb
            if run_job usb; then exit 90; fi
            on a holdfast job show usb | grep -F resource.data-different

            rm -r usb
            mv usb.original usb
            run_job usb
            """
        );

    [Postgres15Fact]
    public Task The_WAL_and_binary_log_chains_continue() =>
        site.RunAsync(
            """
            eventually database_replicates
            for port in 5433 5434; do eventually standalone_sql $port 'select 1'; done
            eventually shop_sql 'select 1'
            add_orders 50
            store_logs
            cat expected/orders <(echo '50|order 50') >/run/scratch/orders
            recover_postgres orders | same /run/scratch/orders
            recover_postgres billing | same /run/scratch/orders
            recover_shop | tr '\t' '|' | same /run/scratch/orders
            """
        );

    [Postgres15Fact]
    public Task The_SQL_Server_job_still_owns_its_staging_directory_and_knows_the_files_in_it() =>
        site.RunAsync(
            """
            job=$(job_of sql-server backup)
            holdfast restore latest:/run/site/staging --host "$job" --vault stored --target staged
            cat staged/restore.sql | same staging/restore.sql
            released=$(basename staging/*.bak)

            run_job "$job"
            on a grep -Fx "$released" /run/sqlcmd.input
            test ! -e "staging/$released"
            holdfast dump latest "/run/site/staging/$released" --host "$job" | same "staged/$released"
            """
        );
}
