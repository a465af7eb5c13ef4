using Holdfast.Testing;

namespace Holdfast.Cli.Tests.Syncs;

[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class SyncFallbackTests
{
    // The process is stopped as soon as it watches a's last directory, which is when its first scan begins.
    [RootFact]
    public Task Case16_The_trees_converge_after_the_event_queue_overflows_during_the_first_scan() =>
        IsolatedShell.RunAsync(
            """
            mkdir a/{1..20}; touch a/{1..20}/{1..50}
            holdfast sync run a b --watch > sync.log 2>&1 &
            set +x
            until (($(cat /proc/$!/fdinfo/* 2> /dev/null | grep -c 'notify.* ino:') > 20)); do kill -0 $!; done
            kill -STOP $!
            limit=$(sort -n /proc/sys/fs/*notify/max_queued_events | tail -1)
            touch a/0.tmp
            perl -e 'rename "a/$_.tmp", "a/" . ($_ + 1) . ".tmp" or die for 0 .. shift' "$limit"
            set -x

            # The full queue has no room for these.
            mkdir -p a/new/deep; echo text | tee a/new/deep/file a/1/1
            kill -CONT $!
            eventually diff -rq -x .holdfast a b
            echo more >> a/new/deep/file
            eventually diff -rq -x .holdfast a b
            """
        );

    // A user namespace has no fanotify, and its own limit on inotify watches.
    [RootFact]
    [Slow]
    public Task Directories_past_the_watch_limit_are_polled_and_the_sysctl_is_named() =>
        IsolatedShell.RunAsync(
            """
            mkdir a/{1..9}
            unshare --user --map-root-user sh -c \
              'echo 3 > /proc/sys/user/max_inotify_watches; exec holdfast sync run a b --watch' > sync.log 2>&1 &
            eventually test -d b/9
            eventually grep fs.inotify.max_user_watches sync.log
            touch a/{1..9}/new
            eventually ls b/{1..9}/new
            """
        );

    [RootFact]
    public Task A_nested_FUSE_mount_is_polled_and_cannot_be_locked() =>
        IsolatedShell.RunAsync(
            """
            export HOLDFAST_VAULT=$PWD/vault HOLDFAST_PASSWORD_FILE=$PWD/password
            echo secret > password; mkdir a/fuse
            holdfast vault init
            holdfast mount a/fuse > mount.log 2>&1 &
            eventually mountpoint -q a/fuse

            holdfast sync run a/fuse b --two-way --watch --lock > refused.log 2>&1 && exit 1
            grep 'network or FUSE.*sync.locking-unavailable' refused.log

            holdfast sync run a b --watch > sync.log 2>&1 &
            eventually grep "'fuse' is polled" sync.log
            """
        );
}
