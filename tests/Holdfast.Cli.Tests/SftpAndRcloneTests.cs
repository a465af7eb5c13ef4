using Holdfast.Cli.Tests.Files;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Tests;

/// <summary>Runs commands against sshd and rclone, in namespaces with only loopback and a private ~/.ssh.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class SftpAndRcloneTests
{
    private const string Setup = """
        ip link set lo up
        mount -t tmpfs -o mode=755 tmpfs /run && mkdir /run/sshd
        sed -i "s,^\(root:[^:]*:0:0:[^:]*\):[^:]*,\1:$HOME," passwd && mount --bind passwd /etc/passwd
        mkdir -p ~/.ssh ~/.config/rclone data
        ssh-keygen -q -t ed25519 -N '' -f host
        ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
        printf 'Host nas\n HostName 127.0.0.1\n' >~/.ssh/config
        printf '[disk]\ntype = local\n' >~/.config/rclone/rclone.conf
        cat >sshd_config <<END
        ListenAddress 127.0.0.1
        HostKey $PWD/host
        AuthorizedKeysFile $HOME/.ssh/id_ed25519.pub
        PidFile none
        StrictModes no
        UsePAM yes
        Subsystem sftp internal-sftp
        END
        /usr/sbin/sshd -f sshd_config
        await() { until "$@"; do sleep 0.1; done; }
        await ssh -oStrictHostKeyChecking=no nas true
        export HOLDFAST_PASSWORD=secret RESTIC_PASSWORD=secret
        seq 500000 >data/numbers
        """;

    [RootTheory]
    [InlineData("sftp:root@nas:$PWD/vault")]
    [InlineData("rclone:disk:$PWD/vault")]
    [Slow]
    public Task Restic_reads_what_was_written_and_the_reverse(string location) =>
        RunAsync(
            $"""
            export HOLDFAST_VAULT={location} RESTIC_REPOSITORY={location}
            holdfast vault init
            holdfast backup $PWD/data
            restic dump latest $PWD/data/numbers | cmp - data/numbers
            seq 7 400000 >data/numbers
            restic backup $PWD/data
            holdfast vault forget --keep-last 1 --prune
            holdfast restore latest --target restored
            diff -r data restored$PWD/data
            restic check --read-data
            """
        );

    // script(1) provides the terminal, so ^C signals the whole foreground process group.
    [RootFact]
    [Slow]
    public Task Only_a_terminal_is_asked_about_a_host_key_and_ctrl_c_releases_the_lock() =>
        RunAsync(
            """
            restic -r vault init
            head -c 40M /dev/urandom >data/large
            export HOLDFAST_VAULT=sftp:nas:$PWD/vault
            rm ~/.ssh/known_hosts
            if holdfast snapshots 2>error; then false; fi
            grep 'Host key verification failed.*vault.untrusted' error

            locked() { ls vault/locks | grep -x '[0-9a-f]*'; }
            { await grep -q 'continue connecting' screen; echo yes; await locked >&2; sleep 1; printf '\3'; } |
              script -qefc 'exec holdfast backup --limit-upload 10 data' screen || test $? = 130
            test -z "$(ls vault/locks)"
            test -z "$(grep -l '^ssh$' /proc/[0-9]*/comm)"

            holdfast backup -o rclone.program='env rclone' --vault rclone:disk:$PWD/vault --limit-upload 10 data &
            await locked
            rclone=$(dirname $(grep -l '^rclone$' /proc/[0-9]*/comm))
            test -z "$(grep -a _PASSWORD= $rclone/environ)"
            kill -STOP ${rclone#/proc/}
            kill -KILL $!
            await test ! -e $rclone/exe
            """
        );

    [RootFact]
    [Slow]
    public Task Registered_vaults_are_created_backed_up_to_and_copied_by_the_cluster() =>
        RunAsync(
            """
            export HOLDFAST_RUN=$PWD/state
            unset HOLDFAST_PASSWORD RESTIC_PASSWORD
            echo secret >password
            holdfast dev --state $PWD/state >dev.log 2>&1 &
            await holdfast vault list

            if holdfast vault set bad location=rclone::local:$PWD/bad passwordFile=$PWD/password 2>error; then false; fi
            grep 'must name a remote' error
            holdfast vault create near location=sftp:nas:$PWD/near passwordFile=$PWD/password
            holdfast vault create far location=rclone:disk:$PWD/far passwordFile=$PWD/password

            cat >jobs.yaml <<END
            kind: Job
            name: save
            run: backup
            user: root
            paths: [$PWD/data]
            vault: sftp:nas:$PWD/near
            password-file: $PWD/password
            ---
            kind: Job
            name: offsite
            run: copy
            user: root
            from-vault: sftp:nas:$PWD/near
            from-password-file: $PWD/password
            vault: rclone:disk:$PWD/far
            password-file: $PWD/password
            END
            holdfast apply -f jobs.yaml
            holdfast job run save --wait
            holdfast job run offsite --wait
            holdfast dump --vault rclone:disk:$PWD/far -p password latest $PWD/data/numbers | cmp - data/numbers
            """
        );

    [Theory]
    [InlineData("sftp.connections=0")]
    [InlineData("sftp.command")]
    [InlineData("rclone.timeout=soon")]
    [InlineData("s3.storage-class=GLACIER")]
    public async Task A_bad_extended_option_is_refused(string option)
    {
        using var scratch = await ScratchVault.MakeAsync();

        var ran = await scratch.RunAsync("snapshots", "-o", option);

        Assert.Contains($"-o {option.Split('=')[0]} ", ran.Error, StringComparison.Ordinal);
        Assert.Contains("usage.option", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sftp:anna@nas:vault", true)]
    [InlineData("rclone:b2:bucket/vault", true)]
    [InlineData("sftp:-v:vault", false)]
    [InlineData("rclone::sftp,ssh=true:vault", false)]
    [InlineData("rclone:nas,ssh=true:vault", false)]
    [InlineData("rclone:vault", false)]
    public void The_cluster_stores_no_location_that_could_run_a_program(string location, bool isAllowed) =>
        Assert.Equal(isAllowed, VaultPlace.ProblemOf(location) is null);

    // Whatever the script starts ends with its PID namespace.
    private static Task<string> RunAsync(string script) =>
        ProductShell.RunAsync(
            $"""
            cp /etc/passwd .
            cat >script <<'SCRIPT'
            {Setup}
            {script}
            SCRIPT
            timeout -s KILL 200 unshare --net --pid --fork --kill-child --mount-proc bash -ex -o pipefail script
            """
        );
}
