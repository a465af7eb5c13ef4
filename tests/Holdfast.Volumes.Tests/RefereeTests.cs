namespace Holdfast.Volumes.Tests;

/// <summary>Programs that check a file system themselves, while its server moves, crashes and loses power.</summary>
[Tier(Tier.Integration), Area(Area.VolumeCampaigns)]
public sealed class RefereeTests
{
    [RootFact]
    [Slow]
    public Task Fio_verifies_on_one_node_what_it_wrote_on_another() =>
        RefereeAsync(
            """
            job() { fio --filename=$1/image --size=$2 --rw=$3 --bsrange=$4 --ioengine=$5 --iodepth=16 --direct=1 \
              --name=job --verify=crc32c --verify_fatal=1 --verify_state_save=0 --randseed=$round "${@:6}" > fio.log; }
            job a 4M randwrite 4k-64k libaio --do_verify=0; job b 4M randwrite 4k-64k libaio --verify_only
            job b 40M write 1M-1M psync --do_verify=0 --end_fsync=1; job c 40M write 1M-1M psync --verify_only
            """
        );

    [RootFact]
    [Slow]
    public Task The_file_system_stressors_of_stress_ng_pass() =>
        RefereeAsync(
            $$"""
            node=$(echo a b c | cut -d' ' -f $((round % 3 + 1)))
            stressors='chmod chown dentry fallocate flock hdd lockf lockofd rename seek xattr'
            stressors+=' {{(
                Tier.IsLong ? "access copy-file dir fcntl filename fpunch link locka mknod symlink touch utime" : ""
            )}}'
            stress-ng --temp-path $node --verify --timeout {{(
                Tier.IsLong ? 15 : 1
            )}} --dentries 32 --hdd-bytes 2M --fallocate-bytes 2M --seek-size 2M \
              $(printf -- '--%s 1 ' $stressors) 2>&1 | tee stress.log
            if grep -E 'fail:|error:' stress.log; then exit 1; fi
            """
        );

    [RootFact]
    [Slow]
    public Task Dbench_runs_on_two_nodes_without_an_error() =>
        RefereeAsync(
            $$"""
            bench() { mkdir -p $1/$1; dbench --directory $1/$1 --timelimit {{(
                Tier.IsLong ? 20 : 1
            )}} --skip-cleanup 1 > $1.log 2>&1; rm -r $1/$1; }
            bench a & first=$!; bench b; wait $first
            if grep -iE 'error|failed' a.log b.log | grep -v 'barrier semaphore'; then exit 1; fi
            """
        );

    [RootFact]
    public Task One_SQLite_database_stays_consistent_when_three_nodes_write_it() =>
        RefereeAsync(
            """
            sql() { sqlite3 -bail -cmd '.timeout 170000' $1/db "${@:2}"; }
            sql a 'create table if not exists counter as select 0 n; create table if not exists log(n primary key, filler)'
            write() {
              for i in $(seq 8); do echo 'begin immediate; update counter set n = n + 1;
                insert into log select n, randomblob(3000) from counter; commit;'; done | sql $1
            }
            write a & first=$!; write b & second=$!; write c; wait $first; wait $second
            [ "$(sql b 'pragma integrity_check')" = ok ]
            [ "$(sql c 'select n, (select count(*) from log) from counter')" = "$((round * 24))|$((round * 24))" ]
            """
        );

    [RootFact]
    [Slow]
    public Task PostgreSQL_keeps_every_transaction_when_it_crashes_and_recovers_on_the_next_node() =>
        RefereeAsync(
            """
            bin=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1); top=$PWD
            as() { setpriv --reuid postgres --regid postgres --clear-groups "$bin/$1" "${@:2}"; }
            start() { as pg_ctl -D $top/$1/pg -o "-h '' -k $top/sockets" -l $top/sockets/log -w -t 170 start; }
            sql() { as psql -h $top/sockets -XAt -c "$1" postgres; }
            if [ $round = 1 ]; then install -d -m 700 -o postgres a/pg sockets; as initdb -k -N -D $top/a/pg; fi
            for node in a b c; do
              trap "as pg_ctl -D $top/$node/pg -m immediate stop" EXIT
              start $node
              if [ $round$node = 1a ]; then as pgbench -h $top/sockets -iq postgres; echo 0 > done; fi
              [ $(sql 'select count(*) from pgbench_history') = $(cat done) ]
              [ $(sql 'select (select sum(abalance) from pgbench_accounts) = sum(bbalance) from pgbench_branches') = t ]
              as pgbench -h $top/sockets -n -c 2 -t 100 postgres; echo $(($(cat done) + 200)) > done
              as pg_ctl -D $top/$node/pg -m immediate stop; trap - EXIT
            done
            """,
            faults: 12
        );

    /// <summary>Repeats a script until it has met enough faults.</summary>
    private static async Task RefereeAsync(string script, int faults = 3)
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 3, megabytes: 1000);

        async Task RepeatAsync(CancellationToken enough)
        {
            for (var round = 1; !enough.IsCancellationRequested; round++)
                await lab.RunAsync($"round={round}\n{script}");
        }

        await lab.InjectDuringAsync(faults, seed: 3, meanPauseMilliseconds: 700, RepeatAsync);
    }
}
