using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Syncs;

/// <summary>Restores, undos, filters and clones, which must not cost the other folder its work.</summary>
[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class SyncGoingBackTests
{
    private const string Helpers = """
        within() { for _ in $(seq 600); do if "$@"; then return; fi; sleep 0.1; done; false; }
        equal() { diff -r -x .holdfast office branch >/dev/null; }

        """;

    [Fact]
    public Task A_restore_names_the_sync_and_its_watch_holds_the_rollback() =>
        ProductShell.RunAsync(
            Helpers
                + """
                export HOLDFAST_VAULT=$PWD/vault HOLDFAST_PASSWORD_FILE=$PWD/password; echo example >password
                mkdir office; for i in $(seq 40); do echo draft >office/doc$i; done; touch -d yesterday office/*
                holdfast sync run office branch --two-way --watch >watch 2>&1 & watch=$!
                within equal
                holdfast vault init; holdfast backup "$PWD/branch"
                for i in $(seq 10); do echo finished | tee office/doc$i >office/new$i; done
                within equal

                holdfast restore latest --target / --include "$PWD/branch/doc1" --dry-run 2>preview
                holdfast restore "latest:$PWD/branch" --target branch --delete --yes 2>warnings

                grep "$PWD/branch is a folder of" preview
                grep "$PWD/branch is a folder of .* is in use" warnings
                within grep 'Paused: branch seems to have been restored' watch
                test "$(cat office/* | grep -c finished)" = 20
                holdfast sync undo branch --list | grep doc1

                kill $watch; wait $watch || true
                holdfast sync run branch office --two-way 2>held || test $? = 4
                grep 'copy them back.* from office to branch' held
                holdfast sync run office branch; holdfast sync run office branch --two-way
                test "$(cat office/* branch/* | grep -c finished)" = 40
                """
        );

    [Fact]
    public Task A_restore_that_fails_in_its_target_does_not_blame_the_vault() =>
        ProductShell.RunAsync(
            """
            export HOLDFAST_VAULT=$PWD/vault HOLDFAST_PASSWORD_FILE=$PWD/password; echo example >password
            mkdir data; holdfast vault init; holdfast backup "$PWD/data"; echo new >data/file

            holdfast restore "latest:$PWD/data" --target data --delete --yes 2>errors || test $? = 4

            grep restore.incomplete errors
            if grep 'vault repair' errors; then false; fi
            """
        );

    [Fact]
    public Task Undo_reverts_only_the_last_burst_of_a_watch() =>
        ProductShell.RunAsync(
            Helpers
                + """
                mkdir office; for i in 1 2 3 4; do echo draft >office/doc$i; done
                holdfast sync run office branch --two-way --watch &
                within equal
                echo finished | tee office/doc1 >office/doc2
                within equal
                sleep 6; rm office/doc3
                within equal

                holdfast sync undo branch --last

                within equal
                test "$(cat office/* | xargs)" = 'finished finished draft draft'
                """
        );

    [Fact]
    public Task A_two_way_run_with_a_filter_keeps_the_history_of_the_other_paths() =>
        ProductShell.RunAsync(
            Helpers
                + """
                mkdir -p office/logs; for name in doc logs/{early,late,edited,stays}; do echo old >office/$name; done
                holdfast sync run office branch --two-way
                rm office/logs/early

                holdfast sync run office branch --two-way --exclude logs
                rm branch/logs/late; echo new >branch/logs/edited
                holdfast sync run office branch --two-way --exclude logs --exclude other
                test -e branch/logs/early
                holdfast sync run office branch --two-way

                equal
                test "$(ls office/logs | xargs) $(cat office/logs/edited)" = 'edited stays new'
                """
        );

    [RootFact]
    public Task Two_mounted_clones_of_a_disk_sync_with_each_other() =>
        ProductShell.RunAsync(
            """
            unshare -m bash -ex <<'END'
            mkdir office one two; echo text >office/doc; truncate -s 96M one.img; mkfs.ext4 -q one.img
            clone() { umount one; cp one.img two.img; mount -o loop one.img one; mount -o loop two.img two; }
            mount -o loop one.img one; holdfast sync run office one/data --two-way

            # The clone has the history with the office.
            clone; echo first >two/data/first
            holdfast sync run one/data two/data --two-way
            rm office/doc; echo stays >office/other; holdfast sync run office one/data --two-way
            test "$(ls one/data | xargs)" = 'first other'

            # It also has the history between the two disks.
            umount two; clone; echo second >two/data/second
            holdfast sync run one/data two/data --two-way 2>warnings
            grep 'is a clone' warnings
            diff -r -x .holdfast one/data two/data
            END
            """
        );
}
