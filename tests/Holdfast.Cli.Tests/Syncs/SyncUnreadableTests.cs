using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncUnreadableTests
{
    // Root reads everything, so this needs a process without that capability.
    [Fact]
    public Task Unreadable_paths_are_reported_and_keep_their_copies_until_they_can_be_read() =>
        ProductShell.RunAsync(
            """
            as=(); ((EUID)) || as=(setpriv --bounding-set=-dac_override,-dac_read_search)
            mkdir -p a/closed; echo old | tee a/closed/file a/secret a/other
            holdfast sync run a b --delete
            echo newer | tee a/closed/file a/secret a/other
            chmod 0 a/closed a/secret

            status=0; "${as[@]}" holdfast sync run a b --delete 2>errors || status=$?
            chmod 700 a/closed a/secret
            cat errors
            test $status = 4
            test "$(grep -c 'a/closed: ' errors) $(grep -c 'a/secret: ' errors)" = '1 1'
            test "$(cat b/closed/file b/secret b/other | xargs)" = 'old old newer'

            "${as[@]}" holdfast sync run a b --delete
            diff -r -x .holdfast a b
            """
        );
}
