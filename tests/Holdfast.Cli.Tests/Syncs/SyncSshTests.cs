using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Syncs;

/// <summary>Runs a real sshd with its own keys, in a network namespace that has only loopback.</summary>
[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class SyncSshTests
{
    private const string Setup = """
        ip link set lo up
        mount -t tmpfs -o mode=755 tmpfs /run && mkdir /run/sshd
        for key in host user confined; do ssh-keygen -q -t ed25519 -N '' -f $key; done
        echo "restrict,command=\"holdfast sync serve --root $PWD/a --read-only\" $(cat confined.pub)" | cat - user.pub >keys
        cat >sshd_config <<END
        ListenAddress 127.0.0.1
        HostKey $PWD/host
        AuthorizedKeysFile $PWD/keys
        PidFile none
        StrictModes no
        UsePAM yes
        PermitUserRC no
        SetEnv PATH=$PATH HOME=$PWD
        END
        cat >ssh_config <<END
        Host confined
          IdentityFile $PWD/confined
        Host server
          IdentityFile $PWD/user
        Host *
          HostName 127.0.0.1
          BatchMode yes
          StrictHostKeyChecking no
          UserKnownHostsFile $PWD/known
        END
        await() { until "$@"; do sleep 0.1; done; }
        start_sshd() { /usr/sbin/sshd -D -e -f sshd_config & sshd=$!; await ssh -F ssh_config server true; }
        run() { holdfast sync "$@" --rsh 'ssh -F ssh_config'; }
        fails() { local text=$1; shift; if run "$@" 2>error; then false; fi; cat error; grep -q "$text" error; }
        start_sshd
        mkdir -p a/sub; seq 100000 >a/sub/numbers; ln -s /etc a/link
        """;

    [RootFact]
    [Slow]
    public Task Folders_are_pushed_relayed_restored_and_pulled_through_a_confined_key() =>
        RunAsync(
            """
            odd=$'$(touch x) \'\xff'
            run run a "root@server:~/$odd"
            run run "server:$PWD/$odd" "server:$PWD/c"
            diff -r --no-dereference -x .holdfast a c
            test ! -e x
            rm -r "$odd"

            echo changed >a/sub/numbers
            run run a "server:$PWD/c" | tee log
            eval "$(grep -o 'holdfast sync undo.*' log)"
            seq 100000 | cmp - c/sub/numbers

            run run confined:/sub d
            cmp a/sub/numbers d/numbers
            fails sync.read-only run d confined:sub
            """
        );

    [RootFact]
    [Slow]
    public Task Each_failure_to_start_the_server_is_explained() =>
        RunAsync(
            """
            fails 'no-such-program.*not found.*sync.remote-missing' run a server:b --remote-program no-such-program
            fails 'sync.remote-too-old' run a server:b --remote-program 'holdfast unknown #'
            fails "printed 'Welcome'.*sync.unexpected-output" run a server:b --remote-program 'echo Welcome; holdfast'
            fails 'Permission denied.*sync.ssh-failed' run a no-such-user@server:b
            fails sync.not-a-directory run "server:$PWD/a/sub/numbers" b --two-way
            fails 'create server:.*sync.folder-not-found' run a "server:$PWD/b/inside"
            test ! -e b -a ! -e a/.holdfast
            """
        );

    [RootFact]
    public Task A_watch_says_why_it_waits_reconnects_and_ends_cleanly() =>
        RunAsync(
            """
            holdfast sync run a "server:$PWD/b" --two-way --watch --rsh 'ssh -F ssh_config' >log 2>errors & watch=$!
            await grep -q Watching log
            echo one >b/one
            await test -e a/one

            kill $sshd $(cat /proc/$sshd/task/$sshd/children); wait $sshd || true
            await grep -q '^Waiting for server:[^ ]*: .*Connection refused' log
            echo two >a/two
            start_sshd
            await grep -q '^create .*/b/two$' log

            kill $watch; wait $watch || test $? = 130
            cat log errors; test ! -s errors
            """
        );

    // Whatever the script starts ends with its PID namespace.
    private static Task<string> RunAsync(string script) =>
        ProductShell.RunAsync(
            $"""
            cat >script <<'SCRIPT'
            {Setup}
            {script}
            SCRIPT
            unshare --net --pid --fork --kill-child --mount-proc bash -ex -o pipefail script
            """
        );
}
