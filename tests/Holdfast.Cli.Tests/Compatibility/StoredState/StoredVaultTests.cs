namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>Uses what the build of 448f6733 stored outside its cluster. README.md describes the archive.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade), Slow]
public sealed class StoredVaultTests(RetentionArchive archive) : IClassFixture<RetentionArchive>
{
    [RootFact]
    public async Task The_vault_is_intact_and_lists_everything()
    {
        await archive.RunAsync("holdfast vault check --read-data; describe_vault actual/vault");

        new ReportComparer().AssertNothingIsLost(archive.Resolve("expected/vault"), archive.Resolve("actual/vault"));
    }

    [Postgres15Fact]
    public Task Merged_WAL_recovers_to_its_end_and_to_one_of_its_parts() =>
        archive.RunAsync(
            """
            first_base() { holdfast snapshots --host "$1" --path /data --json | jq -r 'min_by(.time).id'; }
            recover_postgres orders --base "$(first_base orders)" | same expected/orders
            recover_postgres billing --base "$(first_base billing)" | same expected/orders
            recover_postgres billing --until-snapshot "$(<expected/merged-part)" | same expected/orders-at-part
            """
        );

    [RootFact]
    public Task The_binary_log_chain_recovers_to_its_end_and_to_a_GTID() =>
        archive.RunAsync(
            """
            first_base=$(holdfast snapshots --host shop --path /backup.mbstream --json | jq -r 'min_by(.time).id')
            recover_shop --base "$first_base" | tr '\t' '|' | same expected/orders
            recover_shop --target-gtid "$(<expected/merged-gtid)" | tr '\t' '|' | same expected/orders-at-part
            """
        );

    [Postgres15Fact]
    public Task The_manual_database_backup_is_restored() =>
        archive.RunAsync(
            """recover_postgres ledger --base "$(<expected/manual-backup)" --immediate | same expected/manual-orders"""
        );

    // The damaged pack has its former length, so only the record tells a backup or a repair not to rely on it.
    [RootTheory]
    [InlineData("holdfast backup /run/site/damaged/source")]
    [InlineData("holdfast vault repair --from damaged/copy --from-password-file password")]
    public Task Recorded_damage_is_healed(string command) =>
        archive.RunAsync(
            $"""
            export HOLDFAST_VAULT=$(mktemp -u /run/site/damaged/vault-XXXXXX)
            cp -a damaged/vault "$HOLDFAST_VAULT"
            snapshot=$(ls damaged/vault/snapshots)
            if holdfast dump "$snapshot" /run/site/damaged/source/random >/dev/null; then exit 1; fi

            {command}
            holdfast dump "$snapshot" /run/site/damaged/source/random | same damaged/source/random
            """
        );

    // With every index and snapshot file of the vault damaged, only the caches can answer.
    [RootFact]
    public Task The_index_cache_and_the_snapshot_cache_answer_for_their_files() =>
        archive.RunAsync(
            """
            for file in aged/vault/{index,snapshots}/*; do corrupt "$file"; done
            with_cache snapshots --json | jq -r '.[].id' | same expected/aged-snapshots
            with_cache dump latest /run/site/aged/source/number | same expected/aged-number
            if with_cache dump latest /run/site/aged/source/number --no-cache; then exit 1; fi
            """
        );

    [RootFact]
    public Task An_unfinished_rebuild_resumes_with_its_order() =>
        archive.RunAsync(
            """
            rm branch/letters/letter
            power_on branch
            eventually on branch holdfast policy list
            rebuild_branch 2>&1 | tee /run/scratch/resumed
            if grep '^\[1/' /run/scratch/resumed; then exit 90; fi
            describe_tree branch/letters | same expected/branch
            describe_tree_on branch /srv/invoices | checksums | same <(checksums <expected/branch)
            """
        );
}
