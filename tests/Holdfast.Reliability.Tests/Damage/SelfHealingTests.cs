using System.Net;
using Holdfast.Reliability.Tests.Programs;
using Holdfast.Vault.Serving;

namespace Holdfast.Reliability.Tests.Damage;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class SelfHealingTests : IDisposable
{
    private readonly JobSite _site = new();
    private readonly Random _random = new(1);

    public void Dispose() => _site.Dispose();

    [Theory]
    [Slow]
    [InlineData("backup", "paths")]
    [InlineData("image", "path")]
    public async Task After_a_check_the_next_backup_stores_unchanged_data_again(string kind, string key)
    {
        await _site.InitAsync();
        var file = _site.AddFile("ledger", _random);
        await _site.SucceedAsync(kind, _site.Near, (key, file));
        DamageData("corrupt");
        Assert.False((await _site.CheckAsync(_site.Near)).Completed);

        await _site.SucceedAsync(kind, _site.Near, (key, file));

        Assert.True((await _site.CheckAsync(_site.Near, readsAll: true)).Completed);
    }

    [Theory]
    [Slow]
    [InlineData("delete")]
    [InlineData("corrupt")]
    public async Task A_backup_does_not_reuse_the_trees_that_it_failed_to_read(string how)
    {
        await PrepareAsync();
        var trees = new VaultFolder(_site.Near).Files("data").MinBy(file => new FileInfo(file).Length)!;
        JobSite.Damage(trees, how, new(1));

        var snapshot = await _site.BackUpAsync();

        Assert.Equal(SourceTree.DigestOf(_site.Source), await _site.RestoreAsync(_site.Near, snapshot));
        Assert.NotNull((await _site.ListAsync(_site.Near)).Damage);
    }

    [Fact]
    [Slow]
    public async Task A_forced_backup_needs_no_check()
    {
        var first = await PrepareAsync();
        DamageData("delete");

        await Tools.SucceedAsync("backup", "--force", "--vault", _site.Near, _site.Source);

        Assert.Equal(SourceTree.DigestOf(_site.Source), await _site.RestoreAsync(_site.Near, first));
    }

    [Fact]
    [Slow]
    public async Task An_append_only_vault_is_healed_by_hand_and_restic_reads_it()
    {
        await PrepareAsync();
        await _site.CopyAsync();
        DamageData("corrupt");
        await using var server = await VaultServer.StartAsync(
            new()
            {
                Listen = [new(IPAddress.Loopback, 0)],
                DataDirectory = Path.GetDirectoryName(_site.Near)!,
                AppendOnly = true,
            },
            default
        );
        var url = $"rest:{server.Addresses[0]}near/";
        var check = await Tools.HoldfastAsync("vault", "check", "--read-data", "--vault", url);
        Assert.Contains($"{_site.Source}/ledger", check.Output, StringComparison.Ordinal);
        Assert.NotNull((await _site.ListAsync(_site.Near)).Damage);

        await Tools.SucceedAsync(
            "vault",
            "repair",
            "--from",
            _site.Far,
            "--from-password-file",
            _site.PasswordFile,
            "--vault",
            url
        );

        Assert.Null((await _site.ListAsync(_site.Near)).Damage);
        await Tools.ResticAsync(_site.Near, "dump", "latest", $"{_site.Source}/ledger");
    }

    [Fact]
    [Slow]
    public async Task A_step_never_ignores_an_option_before_its_name()
    {
        await PrepareAsync();
        string[] words = ["vault", "repair", "--vault", _site.Near, "index"];
        await Tools.SucceedAsync(words);
        await File.WriteAllLinesAsync($"{_site.Source}/words", words);

        var result = await Tools.HoldfastAsync($"@{_site.Source}/words");

        Assert.Contains("--vault cannot come before 'index'", result.Errors, StringComparison.Ordinal);
    }

    private async Task<string> PrepareAsync()
    {
        await _site.InitAsync();
        _site.AddFile("ledger", _random);
        return await _site.BackUpAsync();
    }

    private void DamageData(string how) =>
        JobSite.Damage(
            new VaultFolder(_site.Near).Files("data").MaxBy(file => new FileInfo(file).Length)!,
            how,
            new(1)
        );
}
