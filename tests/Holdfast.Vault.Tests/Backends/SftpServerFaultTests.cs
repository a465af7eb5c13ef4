using Holdfast.Vault.Backends;
using static Holdfast.Vault.Tests.Backends.BackendContract;
using static Holdfast.Vault.Tests.Backends.ProgramFaultTests;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class SftpServerFaultTests : IDisposable
{
    private readonly ProgramVault _vault = new("sftp");

    public void Dispose() => _vault.Dispose();

    [Fact]
    public async Task A_file_is_synced_then_renamed_and_then_its_directory_is_synced()
    {
        await _vault.FillAsync();
        var (file, content) = Make(VaultFileKind.Index, 100);
        await using (var backend = _vault.Open("exec $SERVER -e -l VERBOSE 2>log"))
            await backend.SaveAsync(file, content, default);

        Assert.Matches(
            $"(?s)fsync \"vault/{file}-tmp-.*rename old .* new \"vault/{file}\".*fsync \"vault/index\"",
            await File.ReadAllTextAsync(_vault["log"])
        );
    }

    [Fact]
    public async Task A_failed_sync_of_the_directory_fails_the_save()
    {
        await _vault.FillAsync();
        var (file, content) = Make(VaultFileKind.Index, 100);

        // Replaces the second fsync with a request that gets the same status as EIO: rmdir of a full directory.
        await File.WriteAllTextAsync(
            _vault["filter"],
            """
            $| = 1;
            while (read STDIN, $length, 4) {
                read STDIN, $_, unpack("N", $length);
                $_ = pack("C a4 N/a", 15, substr($_, 1, 4), "vault") if /fsync\@openssh/ && ++$syncs == 2;
                print pack("N/a", $_);
            }
            """
        );
        await using var backend = _vault.Open("exec $SERVER < <(perl filter)");

        await FailsAsync("vault.unreachable", backend.SaveAsync(file, content, default));
        Assert.True(File.Exists(_vault[file]));
    }

    [Fact]
    public async Task Writes_do_not_wait_for_replies_and_an_unfinished_file_is_only_a_leftover()
    {
        await _vault.FillAsync();
        var (file, content) = Make(VaultFileKind.Index, 8 << 20);
        await using (var mute = _vault.Open("$SERVER | { stdbuf -o0 head -c 600; cat >/dev/null; }"))
        {
            _ = mute.SaveAsync(file, content, default);
            await Wait.UntilAsync(() => Partials().Any(partial => partial.Length >= 2 << 20));
        }

        await using var backend = _vault.Open();
        var written = Partials().Single().LastWriteTimeUtc;
        Assert.Single(await ListAsync(backend, VaultFileKind.Index));
        Assert.Equal(0, await backend.RemoveLeftoversAsync(written.AddMinutes(-1), default));
        Assert.Equal(1, await backend.RemoveLeftoversAsync(written.AddMinutes(1), default));
        Assert.Empty(Partials());
    }

    [Theory]
    [InlineData("fsync,posix-rename,statvfs")]
    [InlineData("rename")]
    [InlineData("setstat,fsetstat")]
    public async Task A_server_that_lacks_some_requests_saves_but_never_overwrites(string denied)
    {
        await _vault.FillAsync();
        await using var backend = _vault.Open($"exec $SERVER -P {denied}");
        var (file, content) = Make(VaultFileKind.Index, 100);

        await backend.SaveAsync(file, content, default);
        await FailsAsync("vault.file-exists", backend.SaveAsync(file, new byte[7], default));
        await FailsAsync("vault.file-exists", backend.SaveAsync(VaultFile.Config, content, default));

        Assert.Equal(content, await File.ReadAllBytesAsync(_vault[file]));
        Assert.Empty(Partials());
    }

    [Fact]
    public async Task A_long_listing_is_complete_or_an_error()
    {
        await _vault.FillAsync();
        foreach (var number in Enumerable.Range(1, 999))
            await File.WriteAllBytesAsync(_vault[$"vault/snapshots/{number:x64}"], []);
        await using var whole = _vault.Open();
        await using var cut = _vault.Open("exec stdbuf -o0 head -c 50000 < <($SERVER)");

        Assert.Equal(1000, (await ListAsync(whole, VaultFileKind.Snapshot)).Distinct().Count());
        await FailsAsync("vault.unreachable", ListAsync(cut, VaultFileKind.Snapshot));
    }

    [Theory]
    [InlineData("snapshots", VaultFileKind.Snapshot)]
    [InlineData("index", VaultFileKind.Index)]
    [InlineData("data", VaultFileKind.Pack)]
    public async Task A_lost_directory_is_not_empty(string folder, VaultFileKind kind)
    {
        await _vault.FillAsync();
        Directory.Delete(_vault[$"vault/{folder}"], recursive: true);
        await using var backend = _vault.Open();

        await backend.CreateAsync(default);

        await FailsAsync("vault.directory-missing", ListAsync(backend, kind));
    }

    [Fact]
    public async Task A_copy_without_empty_directories_works_and_stays_shared_with_its_group()
    {
        Directory.CreateDirectory(_vault.Root);
        await File.WriteAllTextAsync(_vault[VaultFile.Config], "config");
        File.SetUnixFileMode(_vault[VaultFile.Config], UnixFileMode.UserRead | UnixFileMode.GroupRead);
        await using var backend = _vault.Open("exec $SERVER -u 022");
        var (file, content) = Make(VaultFileKind.Pack, 100);

        await backend.LoadAsync(VaultFile.Config, default);
        await backend.SaveAsync(file, content, default);

        Assert.Empty(await ListAsync(backend, VaultFileKind.Snapshot));
        Assert.Equal((UnixFileMode)0b110_100_000, File.GetUnixFileMode(_vault[file]));
        Assert.Equal((UnixFileMode)0b111_111_000, File.GetUnixFileMode(_vault["vault/data"]));
    }

    [Fact]
    public async Task A_wrong_path_has_no_config_and_is_not_created()
    {
        await using var backend = _vault.Open();

        await FailsAsync("vault.file-missing", backend.LoadAsync(VaultFile.Config, default));
        await FailsAsync("vault.unreachable", backend.SaveAsync(VaultFile.Config, new byte[1], default));

        Assert.False(Directory.Exists(_vault.Root));
    }

    [Fact]
    public async Task A_login_script_that_prints_is_explained()
    {
        await using var backend = _vault.Open("echo Welcome; exec $SERVER");

        var error = await FailsAsync("vault.not-spoken", backend.LoadAsync(VaultFile.Config, default));

        Assert.Contains("'Welc'", error.Message, StringComparison.Ordinal);
    }

    private FileInfo[] Partials() => new DirectoryInfo(_vault.Root).GetFiles("*-tmp-*", SearchOption.AllDirectories);
}
