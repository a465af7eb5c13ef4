using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Syncs;

/// <summary>What <c>sync run</c> knows of the past, and what <c>sync undo</c> brings back.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncHistoryTests
{
    [Fact]
    public Task A_moved_folder_keeps_its_history_and_a_copy_meets_as_a_stranger() =>
        ProductShell.RunAsync(
            """
            mkdir office; for i in 1 2 3 4 5 6 gone; do echo old >office/$i; done; touch -d yesterday office/*
            holdfast sync run office disk --two-way
            for i in 1 2 3 4 5 6; do echo new $i >office/$i; done; rm office/gone
            cp -a disk copy; mv disk moved

            holdfast sync run office moved --two-way
            test "$(echo office/*)" = "$(echo office/{1..6})"
            diff -r -x .holdfast office moved

            holdfast sync run office copy --two-way --dry-run 2>&1 | grep '6 files differ.*sync.no-history'
            holdfast sync run office copy --two-way
            test "$(cat office/? copy/? | grep -c new) $(cat copy/*.conflict-* | grep -c old)" = '12 6'
            """
        );

    [Fact]
    public Task Undo_restores_directories_permissions_and_the_old_names_of_renamed_files() =>
        ProductShell.RunAsync(
            """
            dump() { (cd b; find hr empty open docs | sort | while read -r one; do stat -c '%n %a' $one; getfattr -dm- -e hex $one; done; cat docs/*); }
            mkdir -p a/{hr,empty,open,docs}; echo pay >a/hr/pay; echo one >a/docs/1; echo two >a/docs/2; echo stays >a/open/file
            setfacl -m u:77:---,d:g:78:rwx a/hr a/empty; setfattr -n user.label -v private a/hr a/docs/1; chmod 700 a/open
            holdfast sync run a b --delete
            before=$(dump)

            rm -r a/hr a/empty; mv a/docs a/moved; chmod 755 a/open; chmod 600 a/open/file
            holdfast sync run a b --delete | grep '2 renamed'
            holdfast sync undo b | grep 'permissions .* open/$'
            holdfast sync undo b --last

            test "$(dump)" = "$before"
            test -e b/moved/1
            if holdfast sync undo b --last; then false; fi
            """
        );

    [Fact]
    public Task A_renamed_file_is_found_wherever_later_runs_left_it_but_never_with_other_content() =>
        ProductShell.RunAsync(
            """
            mkdir a; for name in moved replaced edited; do echo $name >a/$name; done; echo old >a/secret; chmod 600 a/secret
            holdfast sync run a b
            for name in moved replaced edited; do mv a/$name a/$name.2; done; chmod 644 a/secret
            holdfast sync run a b --delete
            mv a/moved.2 a/moved.3; echo REPLACED >a/replaced.2; echo new >a/secret
            holdfast sync run a b --delete
            echo EDITED >b/edited.2
            chmod 640 a/moved.3; holdfast sync run a b --exclude edited.2; echo MOVED >a/moved.3; holdfast sync run a b --exclude edited.2
            holdfast sync undo b --id "$(holdfast sync undo b moved.3 --since 1h --list | awk '/permissions/ {print $1}')"

            holdfast sync undo b --since 1h 2>errors || test $? = 4

            grep 'edited: The sync renamed it to edited.2' errors
            test "$(cat b/moved b/moved.3 b/replaced b/secret | xargs) $(stat -c %a b/secret)" = 'moved moved replaced old 600'
            test ! -e b/edited
            """
        );

    [Fact]
    public Task Raised_limits_pass_a_new_build_but_not_an_empty_one() =>
        ProductShell.RunAsync(
            """
            deploy() { rm -rf build; mkdir build; for name in $1; do echo $name >build/$name; done; holdfast sync run build www --delete "${@:2}"; }
            deploy "$(echo a{1..12})"
            deploy "$(echo b{1..12})" --max-percent 100 --max-deletions 11 2>&1 | grep sync.mass-change || test -e www/a1
            deploy "$(echo b{1..12})" --max-percent 100
            deploy '' --max-percent 100 --max-deletions 1000 || test $? = 4
            test "$(ls www | sort | xargs)" = "$(printf '%s\n' b{1..12} | sort | xargs)"
            """
        );

    [RootFact, Tier(Tier.Integration)]
    public Task A_group_that_cannot_be_set_passes_its_permissions_to_no_other_and_undo_says_when_it_widens() =>
        ProductShell.RunAsync(
            """
            mkdir a b; echo text | tee a/{shared,denied} >a/k; chgrp 3000 a/{shared,denied}; chmod 640 a/shared; chmod 604 a/denied
            setpriv --bounding-set=-chown holdfast sync run a b --two-way
            test "$(stat -c %a b/{shared,denied} a/{shared,denied} | xargs)" = '600 600 640 604'

            echo new >a/k; chmod 600 a/k; holdfast sync run a b --two-way
            holdfast sync undo b k 2>&1 | grep sync.permissions-widened
            """
        );

    [Fact, Tier(Tier.Integration)]
    public Task Git_ignores_the_index_and_the_kept_versions() =>
        ProductShell.RunAsync(
            """
            git init -q b; mkdir a; echo new >a/file; echo old >b/file
            holdfast sync run a b
            test "$(git -C b status --porcelain)" = '?? file'
            """
        );
}
