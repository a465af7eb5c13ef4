using System.Text.Json.Nodes;

namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>Uses the cluster and the vaults that the build of 3d1cd8b2 created. README.md describes them.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade), Slow]
public sealed class StoredProtectionTests(ProtectionSandbox site) : IClassFixture<ProtectionSandbox>
{
    private static readonly string[] LiveFields = ["authority.json.freeBytes", "authority.json.jobsRevision"];

    [Postgres15Fact]
    public async Task The_cluster_keeps_its_declarations_and_records()
    {
        await site.RunAsync("describe_protection actual/cluster");
        var declarations = await site.RunAsync("on a holdfast diff -f /run/input/protection.yaml --json");
        var policies = await site.RunAsync("on a holdfast diff -f /run/input/protection-policies.yaml --json");

        new ReportComparer((path, _) => LiveFields.Contains(path)).AssertNothingIsLost(
            site.Resolve("expected/cluster"),
            site.Resolve("actual/cluster")
        );
        Assert.All(JsonNode.Parse(declarations)!["changes"]!.AsArray(), change =>
            Assert.Equal("unchanged", (string?)change!["action"])
        );
        Assert.Empty(JsonNode.Parse(policies)!["changes"]!.AsArray());
    }

    [Postgres15Fact]
    public async Task The_vault_is_intact_and_lists_everything()
    {
        await site.RunAsync(
            "export HOLDFAST_VAULT=stored/vault; holdfast vault check --read-data; describe_vault actual/vault"
        );

        new ReportComparer().AssertNothingIsLost(site.Resolve("expected/vault"), site.Resolve("actual/vault"));
    }

    [Postgres15Fact]
    public Task The_second_factor_is_still_required_and_a_used_recovery_code_stays_used() =>
        site.RunAsync(
            """
            if sign_in_anna; then exit 90; fi
            if sign_in_anna "\"code\": \"$(sed -n 1p anna.codes)\""; then exit 90; fi
            sign_in_anna "\"code\": \"$(sed -n 2p anna.codes)\"" | grep -F '"recoveryCodesLeft":8'
            sign_in_anna "\"code\": \"$(next_code)\""
            """
        );

    [Postgres15Fact]
    public Task A_replaced_secret_stays_masked_in_the_log() =>
        site.RunAsync(
            """
            grep -r first-secret-4711 hosts/a/holdfast/log
            on a holdfast logs talker >/run/scratch/talker
            if grep secret-471 /run/scratch/talker; then exit 90; fi
            test "$(grep -cF 'it is ${WORD}' /run/scratch/talker)" -ge 2
            """
        );

    [Postgres15Fact]
    public Task A_fleet_machine_restores_and_continues_its_backups_and_their_off_site_copies() =>
        site.RunAsync(
            """
            holdfast restore latest:/srv/documents --vault stored/offsite/fleet/laptop --target from-offsite
            describe_tree from-offsite | same expected/laptop
            on laptop holdfast fleet restore latest /srv/restored --yes
            describe_tree_on laptop /srv/restored/srv/documents | same expected/laptop

            on laptop sh -c 'mv /srv/restored/srv/documents /srv; echo new >/srv/documents/new'
            back_up_laptop
            eventually has_copies 2
            holdfast dump latest /srv/documents/new --vault offsite/fleet/laptop | same <(echo new)
            """
        );

    [Postgres15Fact]
    public Task The_WAL_chain_recovers_on_both_of_its_timelines_and_continues() =>
        site.RunAsync(
            """
            recover_orders --vault stored/vault | same expected/orders
            recover_orders --vault stored/vault --target-lsn "$(<expected/lsn)" | same expected/orders-at-lsn

            eventually database_replicates
            query 10.77.0.101 "insert into orders values (101, 'new')"
            store_wal
            recover_orders | same <(cat expected/orders; echo '101|new')
            """
        );

    // The release's last write to the disk is in no backup. Only the bitmap in the file tells of it.
    [Postgres15Fact]
    public Task A_VM_backup_is_restored_and_the_next_one_reads_only_what_the_bitmap_names() =>
        site.RunAsync(
            """
            holdfast restore latest:/run/site/guest --host guest-backup --vault stored/vault --target guest-before
            describe_disk guest-before/disk.qcow2 | same expected/guest

            on a holdfast job run guest-backup --wait
            on a holdfast logs guest-backup | grep -F 'disk.qcow2: ' | tail -n 1 | grep -F 'read 64.0 KiB of 16.0 MiB'
            holdfast restore latest:/run/site/guest --host guest-backup --target guest-after
            describe_disk guest-after/disk.qcow2 | same <(describe_disk guest/disk.qcow2)
            """
        );

    // The laptop is in no cluster, so it reaches this one only with the certificate that the manifest seals.
    [Postgres15Fact]
    public Task The_sealed_manifest_opens_only_with_the_recovery_key_and_recovers_a_volume() =>
        site.RunAsync(
            """
            recover=(on laptop holdfast recover volume documents --yes "${site_vault[@]}")
            if "${recover[@]}" 2>/run/scratch/refusal; then exit 90; fi
            grep -F 'recovery key' /run/scratch/refusal
            debugfs -w -R 'rm nested/numbers' disks/documents.img
            "${recover[@]}" --recovery-key-file /run/site/recovery.key
            on a holdfast role start documents --wait
            describe_tree_on a /srv/documents | checksums | same <(checksums <expected/documents)
            on a holdfast role stop documents --wait
            """
        );

    // Without a network, the recovery does not find that node b is still running.
    [Postgres15Fact]
    public Task The_sealed_machine_backup_yields_the_keys_of_its_node() =>
        site.RunAsync(
            """
            unshare --net holdfast recover node b --yes --vault stored/vault --file /run/site/b.raw \
              --journal-dir /run/site/journal --recovery-key-file recovery.key
            mkdir b
            mount -o ro,noload,offset=2097152 b.raw b
            describe_tree b/var/lib/holdfast/trust | checksums | same <(checksums <expected/trust)
            umount b
            """
        );
}
