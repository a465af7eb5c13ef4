using Holdfast.Vault.Backends;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ProgramLocationTests
{
    [Theory]
    [InlineData("sftp:anna@nas:/srv/vault/", "anna", "nas", null, "/srv/vault")]
    [InlineData("sftp:nas:../a//b/../c:d@e", null, "nas", null, "../a/c:d@e")]
    [InlineData("sftp:anna@corp@nas:", "anna@corp", "nas", null, ".")]
    [InlineData("sftp:anna@[::1]:/..", "anna", "::1", null, "/")]
    [InlineData("sftp://nas/vault", null, "nas", null, "vault")]
    [InlineData("sftp://anna%40corp@nas:2222//srv/my%20vault", "anna@corp", "nas", 2222, "/srv/my vault")]
    [InlineData("sftp://anna@[::1]:22//srv", "anna", "::1", 22, "/srv")]
    [InlineData("sftp://[fe80::1%25lo]/vault", null, "fe80::1%lo", null, "vault")]
    public void Both_spellings_of_restic_are_read(string text, string? user, string host, int? port, string path) =>
        Assert.Equal(new VaultUrl.Sftp(new(user, host, port, path), text), VaultUrl.Parse(text));

    [Theory]
    [InlineData("sftp:nas")]
    [InlineData("sftp::/srv")]
    [InlineData("sftp:nas:~/vault")]
    [InlineData("sftp:nas:a\nb")]
    [InlineData("sftp://nas")]
    [InlineData("sftp://nas:vault/")]
    [InlineData("sftp://nas:70000/vault")]
    [InlineData("sftp://nas/vault#1")]
    [InlineData("sftp://anna:secret@nas/vault")]
    [InlineData("sftp:-Fconfig:/srv")]
    [InlineData("sftp:-v@nas:/srv")]
    [InlineData("sftp://%2Dv/srv")]
    [InlineData("sftp:$(true):/srv")]
    [InlineData("sftp:a;b@nas:/srv")]
    [InlineData("rclone:")]
    [InlineData("rclone:--config=secret")]
    public void A_malformed_location_is_refused_and_not_repeated(string text)
    {
        var error = Assert.Throws<HoldfastException>(() => VaultUrl.Parse(text));

        Assert.Equal("vault.url-invalid", error.Code);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("rclone:my b2:a,b/c", "rclone:my b2:a,b/c", true)]
    [InlineData("rclone:/srv/a,b", "rclone:/srv/a,b", false)]
    [InlineData("rclone::local:/srv", "rclone::local:/srv", false)]
    [InlineData("rclone:b2,key=secret:bucket", "rclone:b2,…:bucket", false)]
    [InlineData("rclone::s3,a='x:\"',key=secret:bucket", "rclone::s3,…:bucket", false)]
    public void A_connection_string_is_recognized_and_its_parameters_hidden(
        string text,
        string shown,
        bool isConfigured
    )
    {
        var address = RcloneAddress.Parse(text);

        Assert.Equal((shown, isConfigured), (address.ToString(), address.IsConfiguredRemote));
    }

    [Fact]
    public void Only_an_interactive_ssh_may_prompt()
    {
        var address = SftpAddress.Parse("sftp:nas:vault");
        var unattended = ProgramCommand.For(address, new());
        var interactive = ProgramCommand.For(address, new() { IsInteractive = true });

        Assert.Equal((false, true), (unattended.CanPrompt, interactive.CanPrompt));
        Assert.Equal(["-oBatchMode=yes"], unattended.Words.Except(interactive.Words));
        Assert.Equal(["--", "nas", "sftp"], unattended.Words.TakeLast(3));
    }

    [Fact]
    public void A_remote_is_quoted_only_for_the_shell_behind_ssh()
    {
        var address = new RcloneAddress("b2:it's $HOME");

        Assert.Equal(address.Remote, ProgramCommand.For(address, new()).Words[^1]);
        Assert.Equal(
            @"'b2:it'\''s $HOME'",
            ProgramCommand.For(address, new() { RcloneProgram = ["/usr/bin/ssh", "nas", "rclone"] }).Words[^1]
        );
    }
}
