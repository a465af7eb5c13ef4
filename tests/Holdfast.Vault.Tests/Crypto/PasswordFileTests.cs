using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Crypto;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class PasswordFileTests
{
    private static readonly ScryptParameters Quick = new(1024, 8, 1);

    [Theory]
    [InlineData("fffe7000e4000d000a00")] // UTF-16LE with CRLF.
    [InlineData("feff0070d83dde00000a")] // UTF-16BE with a surrogate pair.
    [InlineData("fffe00dc00dc00d870000a")] // Unpaired surrogates and an odd length.
    [InlineData("efbbbfe3808070c2a077c285c2a00a")] // Unicode spaces around and inside.
    [InlineData("1f70e2808b")] // Neither U+001F nor U+200B is white space.
    [InlineData("8570e4a00a")] // Latin-1.
    [InlineData("700a770a")] // Two lines.
    public async Task Restic_opens_a_key_created_from_the_same_file(string content)
    {
        await using var restic = await Restic.StartAsync();
        await File.WriteAllBytesAsync(restic["password"], Convert.FromHexString(content));
        using var password = VaultPassword.FromFile(restic["password"]);
        await restic.Vault.Keys.ChangePasswordAsync(password, Quick, default);

        var config = await restic.RunAsync("cat", "config", "--no-lock", "--password-file", restic["password"]);

        Assert.Contains(restic.Vault.Config.Id, config, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("fffe70000d000a00", "fffe70000d000a00")]
    [InlineData("feff0070000d000a", "feff0070000d00")]
    [InlineData("efbbbf70c2a00a", "70c2a0")]
    [InlineData("c2a0", "c2a0")] // Empty in restic's decoding.
    public async Task A_key_created_with_the_legacy_decoding_opens_with_the_same_file(string content, string legacy)
    {
        using var scratch = new TempDirectory();
        await File.WriteAllBytesAsync(scratch["password"], Convert.FromHexString(content));
        using var password = VaultPassword.FromFile(scratch["password"]);
        Assert.Equal(legacy, Convert.ToHexStringLower(password.Legacy!.Bytes));
        var backend = new MemoryBackend();
        await using var created = await VaultRepository.InitAsync(
            backend,
            password.Legacy,
            new() { KeyDerivation = Quick },
            default
        );
        var cache = new KeyCache(new MemoryKeyring());

        await using var opened = await VaultRepository.OpenAsync(
            backend,
            password,
            new() { KeyCache = cache },
            default
        );

        using var cached = cache.Find(opened.Keys.Current, password.Legacy);
        Assert.Equal(created.Config, opened.Config);
        Assert.NotNull(cached);
    }
}
