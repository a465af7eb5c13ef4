using System.Text;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Crypto;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class KeyCacheTests : IDisposable
{
    private readonly TempDirectory _scratch = new();
    private readonly MemoryBackend _backend = new();
    private readonly MemoryKeyring _keyring = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task The_next_command_makes_no_key_of_the_password()
    {
        await using (await TestVault.InitAsync(_backend)) await OpenAsync("secret");
        var (name, kept) = Assert.Single(_keyring.Secrets);

        await OpenAsync("secret");

        Assert.EndsWith(Assert.Single(await TestVault.FilesAsync(_backend, VaultFileKind.Key)).Name, name, StringComparison.Ordinal);
        Assert.Equal(kept, Assert.Single(_keyring.Secrets).Value); // One that is made anew is sealed anew.
    }

    [Fact]
    public async Task A_wrong_password_is_refused_as_ever()
    {
        await using (await TestVault.InitAsync(_backend)) await OpenAsync("secret");

        Assert.Equal("vault.wrong-password", (await Assert.ThrowsAsync<HoldfastException>(() => OpenAsync("Secret"))).Code);
        Assert.Equal("vault.wrong-password", (await Assert.ThrowsAsync<HoldfastException>(() => OpenAsync("secret2"))).Code);
    }

    [Fact]
    public async Task A_key_that_was_removed_from_the_vault_opens_it_no_more()
    {
        await using var vault = await TestVault.InitAsync(_backend);
        using (var second = new VaultPassword("second")) await vault.Keys.AddAsync(second, new(1024, 8, 1), default);
        await OpenAsync("second");
        var kept = Assert.Single(_keyring.Secrets).Key;

        await _backend.RemoveAsync(new(VaultFileKind.Key, kept[^64..]), default);

        Assert.Equal("vault.wrong-password", (await Assert.ThrowsAsync<HoldfastException>(() => OpenAsync("second"))).Code);
    }

    [Fact]
    public async Task A_key_file_that_has_changed_is_not_opened_with_what_was_kept_for_it()
    {
        await using (await TestVault.InitAsync(_backend)) await OpenAsync("secret");
        var file = Assert.Single(await TestVault.FilesAsync(_backend, VaultFileKind.Key));
        var text = Encoding.UTF8.GetString(await _backend.LoadAsync(file, default));
        await _backend.RemoveAsync(file, default);

        // Of another password, with the old master key in it.
        await _backend.SaveAsync(file, Encoding.UTF8.GetBytes(text.Replace("\"N\":1024", "\"N\":2048", StringComparison.Ordinal)), default);

        Assert.Equal("vault.key-damaged", (await Assert.ThrowsAsync<HoldfastException>(() => OpenAsync("secret"))).Code);
    }

    [Fact]
    public async Task Nothing_is_kept_of_a_password_that_is_in_no_file()
    {
        await using var vault = await TestVault.InitAsync(_backend);
        using var typed = new VaultPassword("secret");

        await using (await VaultRepository.OpenAsync(_backend, typed, Options, default)) Assert.Empty(_keyring.Secrets);

        await OpenAsync("secret");
        var kept = _keyring.Secrets.Single().Value;
        await using (await VaultRepository.OpenAsync(_backend, typed, Options, default)) Assert.Same(kept, _keyring.Secrets.Single().Value); // Nor is it used: that would have renewed it.
    }

    [Fact]
    public async Task What_is_malformed_is_made_anew()
    {
        await using (await TestVault.InitAsync(_backend)) await OpenAsync("secret");
        var (name, kept) = _keyring.Secrets.Single();
        var flipped = (byte[])kept.Clone();
        flipped[^1] ^= 1;

        foreach (var damaged in (byte[][])[[], [1], kept[..^1], [.. kept, 0], new byte[kept.Length], flipped])
        {
            _keyring.Secrets[name] = damaged;
            await OpenAsync("secret");
            Assert.Equal(kept.Length, _keyring.Secrets[name].Length);
            Assert.NotEqual(damaged, _keyring.Secrets[name]);
        }
    }

    [Fact]
    public async Task Nothing_is_kept_for_a_key_that_is_removed_or_whose_password_changes()
    {
        await using (var first = await TestVault.InitAsync(_backend))
        {
            using var second = new VaultPassword("second");
            await first.Keys.AddAsync(second, new(1024, 8, 1), default);
        }

        await OpenAsync("second");
        var removed = _keyring.Secrets.Single().Key[^64..];
        await using var vault = await VaultRepository.OpenAsync(_backend, PasswordInFile("secret"), Options, default);
        Assert.Equal(2, _keyring.Secrets.Count);

        await vault.Keys.RemoveAsync(removed, default);
        Assert.EndsWith(vault.Keys.Current, Assert.Single(_keyring.Secrets).Key, StringComparison.Ordinal);

        using var next = new VaultPassword("next");
        await vault.Keys.ChangePasswordAsync(next, new(1024, 8, 1), default);
        Assert.Empty(_keyring.Secrets);
    }

    private VaultOptions Options => new() { KeyCache = new(_keyring) };

    private async Task OpenAsync(string password)
    {
        using var file = PasswordInFile(password);
        await using var vault = await VaultRepository.OpenAsync(_backend, file, Options, default);
    }

    private VaultPassword PasswordInFile(string password)
    {
        File.WriteAllText(_scratch["password"], password);
        return VaultPassword.FromFile(_scratch["password"]);
    }
}
