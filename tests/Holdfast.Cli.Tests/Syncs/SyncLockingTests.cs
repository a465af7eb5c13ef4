using Holdfast.Linux.Notify;
using Holdfast.Testing;

namespace Holdfast.Cli.Tests.Syncs;

[Tier(Tier.Integration), Area(Area.Sync)]
[Slow]
public sealed class SyncLockingTests
{
    // A write that succeeds before the lock is known changes nothing, and its own lock ends by itself.
    // If the machine stalls for so long that the kernel kills a guard, locks promise nothing and the test ends.
    private const string Functions = """
        writable() { (: >> "$1"); }
        locked() { ! writable "$1"; }
        stalled() { eventually grep 'guard was restarted' sync.log; exit; }
        """;

    private const string Samba = """
        serve() {
          mkdir samba-$1
          cat > $1.conf <<END
        [global]
        interfaces = lo
        bind interfaces only = yes
        disable netbios = yes
        load printers = no
        map to guest = bad user
        log file = $PWD/smbd-$1.log
        ncalrpc dir = $PWD/samba-$1/ncalrpc
        $(for kind in private state lock cache pid; do echo "$kind directory = $PWD/samba-$1"; done)
        [files]
        path = $PWD/$1
        read only = no
        guest ok = yes
        force user = root
        veto files = /.holdfast/
        END
          sleep infinity | unshare --net sh -c "ip link set lo up; exec smbd -F -s $PWD/$1.conf" &
          echo $! > $1.pid
        }
        smb() { nsenter -t "$(< $1.pid)" --net smbclient -N -s $1.conf //127.0.0.1/files -c "$2"; }
        """;

    [SambaFact]
    public Task A_file_that_is_open_at_one_Samba_server_is_read_only_at_the_other() =>
        IsolatedShell.RunAsync(
            $$"""
            {{Functions}}
            {{Samba}}
            serve a; serve b
            echo old > a/doc; echo old > a/probe; echo second > second
            exec 3>> a/probe

            # As under the leash, the guards cannot see the servers' processes.
            unshare --pid --fork --kill-child --mount-proc \
              holdfast sync run a b --two-way --watch --lock > sync.log 2>&1 3>&- &
            eventually test -s b/doc -a -s b/probe
            eventually locked b/probe
            eventually smb a ls; eventually smb b ls

            mkfifo typing
            smb a 'put - doc' < typing &
            exec 4> typing
            eventually test ! -s a/doc
            eventually locked b/doc
            smb b 'put second doc' > refused.log 2>&1 && stalled
            grep -E 'NT_STATUS_(SHARING_VIOLATION|ACCESS_DENIED)' refused.log
            smb b 'get doc read'

            # The first write that b accepts finds a's change.
            echo first >&4; exec 4>&-
            eventually writable b/doc
            test "$(< b/doc)" = first || stalled
            smb b 'put second doc'
            eventually cmp second a/doc
            test "$(ls a)" = "$(printf 'doc\nprobe')"
            """
        );

    [SambaFact]
    public Task Office_saves_by_rename_and_the_document_stays_locked() =>
        IsolatedShell.RunAsync(
            $$"""
            {{Functions}}
            {{Samba}}
            serve a
            echo old > a/doc
            unshare --pid --fork --kill-child --mount-proc \
              holdfast sync run a b --two-way --watch --lock > sync.log 2>&1 &
            eventually test -s b/doc
            eventually smb a ls
            mkfifo word
            nsenter -t "$(< a.pid)" --net stdbuf -i0 -oL smbclient -N -s a.conf //127.0.0.1/files < word > word.log &
            exec 4> word
            say() { printf '%s\n' "$@" >&4; }
            holds() { test "$(< b/doc)" = "$1"; }
            has_only() { test "$(ls a | paste -sd' ')" = "$1" -a "$(ls b | paste -sd' ')" = "$1"; }

            # Word keeps an owner file, writes a new file, closes the document, renames twice and opens it again.
            echo ann > owner
            say 'put owner ~$doc' 'open doc'

            # An earlier probe would take the lock, and smbclient would silently open the document for reading.
            eventually grep 'open file' word.log
            eventually locked b/doc
            for save in 1 2 3; do
              echo "draft $save" > draft
              say 'put draft new.tmp' 'close 1' 'rename doc old.tmp' 'rename new.tmp doc' 'open doc' 'del old.tmp'
              eventually holds "draft $save"
              eventually has_only 'doc ~$doc'
              eventually locked b/doc
            done

            say 'close 1' 'del ~$doc'
            eventually has_only doc
            eventually writable b/doc
            echo second > b/doc
            eventually cmp a/doc b/doc
            has_only doc
            ! grep NT_STATUS word.log
            """
        );

    [LockingFact]
    public Task No_open_hangs_when_the_guard_or_the_endpoint_is_stopped_or_killed() =>
        IsolatedShell.RunAsync(
            $$"""
            {{Functions}}
            guards() { pgrep -f "^[^ ]*(holdfast|dotnet).* lock-guard .*-- $PWD/$1"; }
            gone() { ! guards; }
            echo old > a/doc; echo old > a/free
            exec 3>> a/doc
            holdfast sync run a b --two-way --watch --lock --iexclude '*.log' > sync.log 2>&1 3>&- &
            endpoint=$!
            eventually test -s b/doc -a -s b/free
            eventually locked b/doc

            # Once b knows of the later lock, it would know of one on the excluded file.
            exec 4>> a/SITE.LOG 5>> a/later
            eventually test -e b/later
            eventually locked b/later
            writable b/SITE.LOG

            # The kernel kills a guard that does not answer. Its successor learns of the lock.
            freeze() { kill -STOP "$(guards b)"; }
            eventually freeze
            cat b/doc
            eventually grep 'guard was restarted' sync.log
            eventually locked b/doc

            kill -STOP $endpoint
            writable b/free

            kill -KILL $endpoint
            eventually gone
            writable b/doc
            exec 3>&- 4>&- 5>&-
            eventually umount a; eventually umount b
            """
        );

    private class LockingFactAttribute : FactAttribute
    {
        public LockingFactAttribute() => Skip = RootFactAttribute.Problem ?? OpenGate.FindProblem();
    }

    private sealed class SambaFactAttribute : LockingFactAttribute
    {
        public SambaFactAttribute()
        {
            if (!File.Exists("/usr/sbin/smbd") || !File.Exists("/usr/bin/smbclient"))
                Skip ??= "Needs the Debian packages samba and smbclient.";
        }
    }
}
