using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests;

/// <summary>Messages that a user depends on while setting up the first backups.</summary>
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class FirstUseTests
{
    [Fact]
    public async Task A_policy_preview_reports_a_syntax_error()
    {
        var ran = await CommandLineRun.OfAsync(["policy", "preview", "-f", "-"], "kind: Policy\nitems: [a\n");

        Assert.Equal(2, ran.Exit);
        Assert.Contains("is not valid YAML", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unreadable_spool_is_a_permission_error()
    {
        var output = await ProductShell.RunAsync(
            """
            (umask 077; echo 'a long password' > password)
            export HOLDFAST_VAULT="$PWD/vault" HOLDFAST_PASSWORD_FILE="$PWD/password"
            holdfast vault init
            mkdir -m 0 spool
            if [ "$(id -u)" = 0 ]; then unprivileged='setpriv --bounding-set=-dac_override,-dac_read_search'; fi
            $unprivileged holdfast database log orders --spool spool || echo "exit code $?"
            rmdir spool
            """
        );

        Assert.Contains("[file.forbidden]", output, StringComparison.Ordinal);
        Assert.Contains("exit code 6", output, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task Waiting_for_a_job_reports_that_it_completed()
    {
        var output = await ProductShell.RunAsync(
            """
            export HOLDFAST_RUN="$PWD/node"
            holdfast dev --state "$HOLDFAST_RUN" --listen none > dev.log &
            timeout 120 sh -c 'until grep -qs "role create" dev.log; do sleep 1; done'
            echo "{ kind: Job, name: hello, run: command, command: [/bin/true], user: $(id -un) }" | holdfast apply -f -
            holdfast job run hello --wait
            """
        );

        Assert.Contains("Job hello completed run ", output, StringComparison.Ordinal);
    }

    // script(1) provides the terminal.
    [Fact]
    [Slow]
    public async Task A_terminal_is_asked_before_a_restore_job_overwrites_again()
    {
        var output = await ProductShell.RunAsync(
            """
            export HOLDFAST_RUN="$PWD/node" HOLDFAST_VAULT="$PWD/vault" HOLDFAST_PASSWORD_FILE="$PWD/key"
            holdfast dev --state "$HOLDFAST_RUN" --listen none > dev.log &
            echo secret > key; echo saved > file
            holdfast vault init; holdfast backup file
            timeout 120 sh -c 'until grep -qs "role create" dev.log; do sleep 1; done'
            echo "{ kind: Job, name: again, run: restore, vault: $PWD/vault, password-file: $PWD/key, snapshot: latest, \
              target: $PWD/out, overwrite: on, user: $(id -un) }" | holdfast apply -f -
            answer() { echo "$1" | script -qec 'holdfast job run again --wait' /dev/null; }
            answer n
            echo edited > out/file
            answer n || echo "declined: $(cat out/file)"
            answer y
            echo "confirmed: $(cat out/file)"
            """
        );

        Assert.Contains("/out since its last run", output, StringComparison.Ordinal);
        Assert.Contains("declined: edited", output, StringComparison.Ordinal);
        Assert.Contains("confirmed: saved", output, StringComparison.Ordinal);
    }
}
