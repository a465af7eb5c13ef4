using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Syncs;

/// <summary>Runs whole command lines through rsync and Holdfast, each on its own copy of a destination.</summary>
[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class RsyncLineTests
{
    // The 'ssh' here runs its command locally.
    private const string Setup = """
        umask 022; mkdir bin; PATH=$PWD/bin:$PATH
        printf '#!/bin/sh\nwhile [ "$1" != host ]; do shift; done; shift; exec sh -c "$*"\n' >bin/ssh; chmod +x bin/ssh
        mkdir -p src/{.git,sub/cache,cache} more/sub old/dst/{src/cache,sub}
        for file in src/{a.c,b.c,.git/HEAD,sub/x,sub/cache/y,cache/z} more/{a.c,sub/m}; do echo $file >$file; done
        for file in old/dst/{a.c,stale,src/stale,src/cache/kept,sub/stale}; do echo old >$file; done
        touch -d 2020-01-01 src/*.c; S=$PWD/src M=$PWD/more
        dump() (
          cd $1; find . -name .holdfast -prune -o -printf '%p %y %m %U:%G %l\n' \
            -type f -printf "%p ${TIME-%Ts}\n" -exec md5sum {} + | sort
        )
        again() {
          (cd theirs; rsync --exclude .holdfast "$@" >../theirs.log)
          (cd ours; holdfast sync run "$@" 2>&1 | tee ../ours.log)
          diff <(dump theirs) <(dump ours)
        }
        same() { rm -rf theirs ours; cp -a old theirs; cp -a old ours; again "$@"; }
        refused() { local text=$1; shift; if holdfast sync run "$@" 2>error; then false; fi; grep -e "$text" error; }

        """;

    // The options and the forms of the paths in the first 20 lines that searches of public cron jobs and guides found.
    [Fact, Slow]
    public Task Sixteen_of_twenty_public_lines_run_and_the_others_name_an_alternative() =>
        RunAsync(
            """
            refused 'ssh -i KEY' -avz --password-file=secret $S/ rsync://user@host/module/
            same -az --delete $S/ dst/
            TIME= same -rv --delete $S dst
            same -az $S/ user@host:dst/
            same -avz $S/ user@host:dst/
            same -a $S/ 'new dst/'
            same -az $S/ user@host:new/
            same -avz --delete $S/ host:dst/
            same -avz $S/ 'new dst/'
            same -av --delete --exclude .git $S/ dst
            same -avz -e 'ssh -p 22' $S/ user@host:dst/
            same -t $S/*.c host:dst/
            holdfast sync run $S/ plain/; diff -r -x .holdfast $S plain # Without -r, rsync copies nothing.
            refused 'holdfast sync run -a --delete' -v --progress -a --recursive --delete-before --times --perms \
              --owner --group --update --checksum --links --compress --protect-args $S/ dst
            same -av --progress --bwlimit=8500 --exclude $S/.git $S dst
            same -a $S/* dst/
            same -av --delete $S/ dst/
            refused USER@HOST:PATH -avz --exclude='repo*' rsync://host/module/ dst
            refused 'rsync --exclude .holdfast -L' -Lprgotz $S/*.c host:dst/
            same -av $S/ dst/
            """
        );

    [RootFact, Slow]
    public Task Each_letter_preserves_its_attribute_and_released_lines_preserve_all() =>
        RunAsync(
            """
            ln -s a.c src/link; chown -hR 12:34 src/*; chmod 666 src/*.c
            chmod 600 old/dst/a.c; chgrp 56 old/dst/sub; chmod g+s old/dst/sub
            same -rlptgoD --partial --numeric-ids --delete-after --bwlimit=0 $S/ dst
            same -rltg $S/ host:dst
            same -rlto $S/ dst
            same -rt $S/ dst; grep sync.symlink-skipped ours.log
            again -rt $S/ dst; grep 'No changes' ours.log
            mv src/b.c src/c.c; again -rlpt --delete $S/ dst
            again -a $S/ dst

            chmod 4755 src/a.c
            holdfast sync run -rv src/ all; diff <(dump src) <(dump all)
            mkdir root; touch root/a.c; holdfast sync run -rlpt src/ root; test ! -u root/a.c
            """
        );

    [Fact, Slow]
    public Task Sources_arrive_under_their_names_and_the_first_of_two_equal_paths_wins() =>
        RunAsync(
            """
            ln -s sub src/link; chmod 700 more
            same -a --delete --exclude /src/cache --exclude /sub $S $M $S/a.c dst
            same -a --include src/sub/cache --exclude cache --exclude /sub host:$S dst
            same -an $M $S/a.c new
            same -a --exclude cache $M $S/* host:new
            chmod 755 more
            same -a $S/ $M/ dst; grep 'more/a.c: .*sync.duplicate-path' ours.log
            echo changed >more/a.c; again -a $S/ $M/ dst

            refused sync.folder-not-found -a missing more rest; test -e rest/more/a.c
            ln -s ../old rest/src; refused 'is a symlink' -a --delete src rest; test -e old/dst/stale
            """
        );

    [Fact, Slow]
    public Task Quiet_prints_nothing_and_statistics_have_the_numbers_of_rsync() =>
        RunAsync(
            """
            same -aq --delete $S/ dst; test ! -s ours.log
            same -avh $S/ dst
            same -rt -h $S/ dst
            same -a --stats --delete $S/ dst
            totals() { grep -oE '^(Number of (created|deleted|regular)|Total transferred)[^:]*: [0-9,]+' $1; }
            diff <(totals theirs.log) <(totals ours.log)
            """
        );

    private static Task<string> RunAsync(string script) => ProductShell.RunAsync(Setup + script);
}
