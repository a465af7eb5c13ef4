using Holdfast.Cli.Vaults;

namespace Holdfast.Cli.Tests.ResticHabits;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class VaultSelectionTests : ResticHabitTest
{
    // V is the vault, and R and P are files with its location and password. Every other value is wrong.
    [Theory]
    [InlineData("RESTIC_REPOSITORY=%V RESTIC_PASSWORD=secret", "")]
    [InlineData("RESTIC_REPOSITORY_FILE=%R RESTIC_PASSWORD_FILE=%P RESTIC_PASSWORD=x", "")]
    [InlineData("RESTIC_REPOSITORY=%V RESTIC_PASSWORD_COMMAND=cat\t%P RESTIC_PASSWORD=x", "")]
    [InlineData("HOLDFAST_VAULT=%V RESTIC_REPOSITORY=/x HOLDFAST_PASSWORD=secret RESTIC_PASSWORD_FILE=/x", "")]
    [InlineData("HOLDFAST_VAULT=%V RESTIC_REPOSITORY_FILE=/x HOLDFAST_PASSWORD_FILE=%P RESTIC_PASSWORD_COMMAND=x", "")]
    [InlineData("HOLDFAST_VAULT=/x HOLDFAST_PASSWORD=x", "-r %V -p %P")]
    [InlineData("HOLDFAST_VAULT=/x HOLDFAST_PASSWORD_FILE=/x", "--repository-file %R --password-command cat\t%P")]
    [InlineData(
        "RESTIC_REPOSITORY=/x RESTIC_REPOSITORY_FILE=/x RESTIC_PASSWORD_FILE=/x RESTIC_PASSWORD_COMMAND=x",
        "--vault %V --password-file %P"
    )]
    public async Task Options_precede_our_variables_and_those_precede_restics(string variables, string options) =>
        await SucceedsInAsync(Expand(variables), ["snapshots", .. Expand(options)]);

    [Theory]
    [InlineData("RESTIC_REPOSITORY=%V RESTIC_REPOSITORY_FILE=%R RESTIC_PASSWORD=secret", "", "usage.option-conflict")]
    [InlineData("RESTIC_PASSWORD_FILE=%P RESTIC_PASSWORD_COMMAND=true", "-r %V", "usage.option-conflict")]
    [InlineData("", "-r %V -p %P --password-command true", "usage.option-conflict")]
    [InlineData("", "--repository-file /x -p %P", "usage.repository-file")]
    [InlineData("RESTIC_PASSWORD=secret\n", "-r %V", "vault.wrong-password")]
    [InlineData("RESTIC_PASSWORD=secret", "-r %V --password-command true", "vault.password-command")]
    [InlineData("", "-r %V --password-command sh\t-c\t'echo\tsecret;false'", "vault.password-command")]
    [InlineData("", "-r %V --password-command echo\t'secret", "vault.password-command")]
    [InlineData("", "-r %V --password-command head\t-c65537\t/dev/zero", "vault.password-command")]
    public async Task A_bad_selection_is_refused_without_printing_the_password(
        string variables,
        string options,
        string code
    )
    {
        var ran = await RunInAsync(Expand(variables), ["snapshots", .. Expand(options)]);

        Assert.Contains($"[{code}]", ran.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pass  show 'my vault'", "pass|show|my vault")]
    [InlineData("a\"b c\"d '' e\\ f", "a|b c|d|e|f")]
    [InlineData("sh -c \"echo \\\"x\\\"\"", "sh|-c|echo \\\"x\\\"")]
    public void A_password_command_is_split_as_in_restic(string command, string words) =>
        Assert.Equal(words.Split('|'), PasswordCommand.Split(command));

    [Fact]
    [Tier(Tier.Integration)]
    public Task Passwords_have_the_same_bytes_as_in_restic() =>
        ShellAsync(
            """
            unset HOLDFAST_VAULT HOLDFAST_PASSWORD
            export RESTIC_REPOSITORY=vault
            printf '\xef\xbb\xbfsecret\r\n' >marked
            printf '\xef\xbb\xbfcaf\xe9 \xc2\xa0\n' >odd
            RESTIC_PASSWORD_FILE=marked holdfast cat config

            # A command's output keeps its byte order mark and invalid UTF-8, and loses trailing white space.
            export RESTIC_REPOSITORY=second
            RESTIC_PASSWORD_COMMAND='cat odd' holdfast init
            RESTIC_PASSWORD_COMMAND='cat odd' restic --no-cache cat config
            RESTIC_PASSWORD=$'\xef\xbb\xbfcaf\xe9' holdfast cat config
            """
        );

    [Fact]
    public Task A_password_command_leaves_standard_input_alone_and_hooks_do_not_see_its_output() =>
        ShellAsync(
            """
            unset HOLDFAST_PASSWORD
            echo secret >password
            echo payload | holdfast --password-command 'cat - password' backup --stdin --pre-command 'env >hook.env'
            test "$(holdfast -v -p password dump latest stdin)" = payload
            test "$(grep -c secret hook.env)" = 0
            """
        );

    [Fact]
    public async Task Copy_takes_its_source_from_restics_variables_and_never_uses_the_destinations_password()
    {
        await SucceedsAsync("backup", Data);
        await ScratchVault.InitAsync(Scratch["second"]);
        string[] both =
        [
            $"RESTIC_FROM_REPOSITORY={Scratch.Vault}",
            $"RESTIC_REPOSITORY={Scratch["second"]}",
            "RESTIC_PASSWORD=secret",
        ];

        Assert.Contains("[usage.password-missing]", (await RunInAsync(both, "copy")).Error, StringComparison.Ordinal);
        await SucceedsInAsync([.. both, "RESTIC_FROM_PASSWORD_COMMAND=echo secret"], "copy", "--no-lock");

        Assert.Single(FilesIn("second/snapshots"));
    }

    [Fact]
    public async Task Restics_host_variable_limits_forget_but_does_not_change_commands_with_our_variable()
    {
        string[] restic = [Repository, "RESTIC_PASSWORD=secret", "RESTIC_HOST=web"];
        string[] ours = [.. restic, $"HOLDFAST_VAULT={Scratch.Vault}"];
        foreach (var variables in new[] { restic, restic, ours, ours })
            await SucceedsInAsync(variables, "backup", Data);

        await SucceedsInAsync(restic, "forget", "-l", "1");

        Assert.Equal(3, SnapshotCount);
        Assert.Equal("1 snapshot", (await SucceedsInAsync(ours, "-r", Scratch.Vault, "snapshots")).Lines[^1]);
        Assert.Equal("3 snapshots", (await SucceedsInAsync(restic, "snapshots", "--vault", Scratch.Vault)).Lines[^1]);
        var preview = await SucceedsInAsync(ours, "forget", "-l", "1", "--dry-run");
        Assert.Contains("add --host web", preview.Error, StringComparison.Ordinal);
    }

    private string[] Expand(string words) =>
        words
            .Replace("%V", Scratch.Vault, StringComparison.Ordinal)
            .Replace("%R", Scratch.Write("location", Scratch.Vault + "\n"), StringComparison.Ordinal)
            .Replace("%P", Scratch.Write("password", "secret\n"), StringComparison.Ordinal)
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
