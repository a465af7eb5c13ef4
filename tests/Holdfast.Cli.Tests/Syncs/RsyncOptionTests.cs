using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class RsyncOptionTests
{
    [Fact]
    public Task A_file_of_rules_is_refused_as_patterns_and_understood_as_rules() =>
        ProductShell.RunAsync(
            """
            mkdir -p site www/uploads; echo text >site/page; touch site/.env www/{old,uploads/photo}
            printf '\xef\xbb\xbf# rules\r\n- /uploads/\r\n- .env\r\n' >rules
            holdfast sync run site www --delete --exclude-file rules 2>errors || test $? = 2
            grep usage.rsync-rules errors
            test ! -e www/page

            holdfast sync run -azHAX --progress --delete --exclude-from rules site/ www | grep 'create .*www/page'
            test "$(cd www; find * .env -type f 2>/dev/null | xargs)" = 'page uploads/photo'
            """
        );

    [Fact]
    public Task A_single_file_goes_into_a_directory_or_to_a_new_name() =>
        ProductShell.RunAsync(
            """
            mkdir into; echo one >notes; echo other >other; echo stays >into/stays
            holdfast sync run notes into --delete
            test ! -e .holdfast
            holdfast sync run -a notes into/renamed
            echo two >notes
            holdfast sync run notes notes.bak
            holdfast sync run notes into/renamed
            test "$(echo into/*; cat into/* notes.bak)" = "$(printf '%s\n' 'into/notes into/renamed into/stays' one two stays two)"
            """
        );

    [Fact]
    public Task A_listed_file_is_copied_from_an_excluded_directory_and_nothing_beside_it() =>
        ProductShell.RunAsync(
            """
            mkdir -p a/d/cache a/e; touch a/d/{1,cache/{listed,other}} a/e/1.tmp
            printf '%s\n' d d/cache/listed e/1.tmp | holdfast sync run -r --files-from - --exclude cache --exclude '*.tmp' a/ b
            test "$(find b/* | sort | xargs)" = 'b/d b/d/1 b/d/cache b/d/cache/listed'
            """
        );

    [Fact]
    public Task A_listed_file_that_is_missing_fails_the_run() =>
        ProductShell.RunAsync(
            """
            mkdir -p a/d; touch a/d/{1,2}
            printf '%s\n' d/1 d/missing | holdfast sync run --files-from - a b 2>errors || test $? = 4
            grep 'a/d/missing: .*sync.file-not-found' errors
            test "$(echo b/*/*)" = b/d/1
            """
        );

    [RootFact, Tier(Tier.Integration)]
    public Task Owners_permissions_and_mount_points_are_treated_as_by_rsync() =>
        IsolatedShell.RunAsync(
            """
            dump() { (cd $1; find . -mindepth 1 -name .holdfast -prune -o -print | sort | xargs getfacl -n); }
            both() { rsync "$@" a/ b/theirs; holdfast sync run "$@" a/ b/ours; diff <(dump b/theirs) <(dump b/ours); }
            umask 027; touch none.log
            mkdir -p a/{mounted,new/deep,shared/deep}; touch a/{old,new/deep/file,shared/deep/file,shared/tool}
            mount -t tmpfs none a/mounted; touch a/mounted/file; chmod 4755 a/shared/tool; chmod 666 a/old a/*/deep/file
            for copy in b/theirs b/ours; do
              mkdir -p $copy/{mounted,disk,shared}; mount -t tmpfs none $copy/disk; touch $copy/{mounted/stays,disk/stays,goes,old}
              chmod 600 $copy/old; chmod g+s $copy/shared; setfacl -d -m g:78:rwx,o::--- $copy/shared
            done

            both -ax --delete --no-perms --chown 12:34
            both -aAx --delete --chown :root
            both -aA
            """
        );
}
