namespace Holdfast.Cli.Tests.Files;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class UnreadableSnapshotTests
{
    [Fact]
    public Task A_command_on_all_snapshots_does_the_rest_and_then_fails() =>
        ProductShell.RunAsync(
            """
            echo secret >password; mkdir data; touch data/file
            export HOLDFAST_VAULT=$PWD/vault HOLDFAST_PASSWORD_FILE=$PWD/password
            holdfast vault init; holdfast backup data
            echo damaged >vault/snapshots/$(printf '%064d' 1)

            for command in 'find file' stats 'tag --add new'; do
              code=0; holdfast $command 2>errors || code=$?
              test $code = 4; grep snapshot.some-unreadable errors
            done
            holdfast snapshots --tag new | grep '1 snapshot'
            holdfast stats latest
            """
        );
}
