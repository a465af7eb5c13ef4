using Holdfast.Vault.Backends;
using Microsoft.Extensions.Time.Testing;
using static Holdfast.Vault.Tests.Backends.BackendContract;

namespace Holdfast.Vault.Tests.Backends;

/// <summary>Faults that SFTP and rclone vaults must handle alike.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class ProgramFaultTests
{
    public static TheoryData<string> Schemes => ["sftp", "rclone"];

    [Theory]
    [MemberData(nameof(Schemes))]
    public async Task A_connection_that_drops_during_an_upload_and_a_download_is_made_again(string scheme)
    {
        using var vault = new ProgramVault(scheme);
        await vault.FillAsync();
        var (file, content) = Make(VaultFileKind.Pack, 3 << 20);
        var retries = 0;
        await using var backend = vault.Open(
            """
            cut="stdbuf -o0 head -c 1000000"
            if mkdir first 2>/dev/null; then exec $SERVER < <($cut); fi
            if mkdir second 2>/dev/null; then exec $cut < <($SERVER); fi
            exec $SERVER
            """,
            new() { Waiting = (_, _) => retries++ }
        );

        await backend.SaveAsync(file, content, default);
        var loaded = await backend.LoadAsync(file, default);

        Assert.Equal(content, loaded);
        Assert.Equal(2, retries);
    }

    [Theory]
    [MemberData(nameof(Schemes))]
    public async Task A_stalled_program_times_out_and_is_replaced_and_none_outlives_the_back_end(string scheme)
    {
        using var vault = new ProgramVault(scheme);
        await vault.FillAsync();
        var time = new FakeTimeProvider();
        var backend = vault.Open(options: new() { Retry = null, Time = time });
        await backend.LoadAsync(VaultFile.Config, default);
        var stalled = vault.ProcessId;
        await TestProcess.RunAsync("sh", "-c", $"kill -STOP {stalled}");

        var load = backend.LoadAsync(VaultFile.Config, default);
        await AdvanceUntilAsync(() => load.IsCompleted, TimeSpan.FromMinutes(1));
        var error = await Assert.ThrowsAsync<HoldfastException>(() => load);
        var again = backend.LoadAsync(VaultFile.Config, default);
        await AdvanceUntilAsync(() => !Directory.Exists($"/proc/{stalled}"), TimeSpan.FromMilliseconds(100));

        Assert.Equal("vault.unreachable", error.Code);
        Assert.Contains("stalled", error.Message, StringComparison.Ordinal);
        Assert.Equal(100, (await again).Length);
        await backend.DisposeAsync();
        Assert.False(Directory.Exists($"/proc/{vault.ProcessId}"));

        Task AdvanceUntilAsync(Func<bool> condition, TimeSpan step) =>
            Wait.UntilAsync(() =>
            {
                time.Advance(step);
                return condition();
            });
    }

    [Theory]
    [MemberData(nameof(Schemes))]
    public async Task A_program_that_never_answers_times_out(string scheme)
    {
        using var vault = new ProgramVault(scheme);
        await using var backend = vault.Open(
            "cat 3>&1 >/dev/null",
            new() { Retry = null, StallTimeout = TimeSpan.FromMilliseconds(100) }
        );

        var error = await FailsAsync("vault.unreachable", backend.LoadAsync(VaultFile.Config, default));

        Assert.Contains("did not answer", error.Message, StringComparison.Ordinal);
    }

    [RootTheory]
    [MemberData(nameof(Schemes))]
    public async Task A_full_disk_is_final_and_the_space_is_given_back(string scheme)
    {
        using var vault = new ProgramVault(scheme);
        Directory.CreateDirectory(vault.Root);
        await using var backend = vault.Open(
            "exec unshare -m sh -c \"mount -t tmpfs -o size=2m tmpfs vault && exec $SERVER\""
        );
        var (large, small) = (Make(VaultFileKind.Pack, 8 << 20), Make(VaultFileKind.Pack, 1 << 20));
        await backend.CreateAsync(default);

        await FailsAsync("vault.full", backend.SaveAsync(large.File, large.Content, default));

        await backend.SaveAsync(small.File, small.Content, default);
        Assert.Equal([new(small.File, 1 << 20)], await ListAsync(backend, VaultFileKind.Pack));
    }

    [RootTheory]
    [MemberData(nameof(Schemes))]
    public async Task A_read_only_disk_is_final_and_can_be_read(string scheme)
    {
        using var vault = new ProgramVault(scheme);
        var files = await vault.FillAsync();
        await using var backend = vault.Open(
            "exec unshare -m sh -c \"mount --bind -o ro vault vault && exec $SERVER\""
        );
        var (file, content) = Make(VaultFileKind.Lock, 100);

        await FailsAsync("vault.read-only", backend.SaveAsync(file, content, default));
        await FailsAsync("vault.read-only", backend.RemoveAsync(files[VaultFileKind.Pack], default));

        Assert.Equal(100, (await backend.LoadAsync(files[VaultFileKind.Pack], default)).Length);
    }

    [Theory]
    [InlineData("sftp", UnixFileMode.None)]
    [InlineData("sftp", UnixFileMode.UserRead)]
    [InlineData("rclone", UnixFileMode.None)]
    public async Task A_directory_that_cannot_be_read_is_not_empty(string scheme, UnixFileMode mode)
    {
        using var vault = new ProgramVault(scheme);
        var files = await vault.FillAsync();
        await using var backend = vault.Open(ProgramVault.Unprivileged);
        foreach (var kind in (VaultFileKind[])[VaultFileKind.Snapshot, VaultFileKind.Pack])
        {
            var folder = Path.GetDirectoryName(vault[files[kind]])!;
            var before = File.GetUnixFileMode(folder);
            File.SetUnixFileMode(folder, mode);
            var error = await Record.ExceptionAsync(() => ListAsync(backend, kind));
            File.SetUnixFileMode(folder, before);

            Assert.Equal("vault.unreadable", Assert.IsType<HoldfastException>(error).Code);
        }
    }

    [Theory]
    [MemberData(nameof(Schemes))]
    public async Task A_removed_lock_is_noticed_and_an_unmounted_disk_is_not_an_empty_vault(string scheme)
    {
        using var vault = new ProgramVault(scheme);
        var files = await vault.FillAsync();
        await using var backend = vault.Open();
        await backend.LoadAsync(VaultFile.Config, default);
        Assert.Equal(100, await backend.LengthAsync(files[VaultFileKind.Lock], default));

        File.Delete(vault[files[VaultFileKind.Lock]]);
        Assert.Null(await backend.LengthAsync(files[VaultFileKind.Lock], default));

        Directory.Move(vault.Root, vault["away"]);
        Directory.CreateDirectory(vault.Root);
        await FailsAsync("vault.unreachable", ListAsync(backend, VaultFileKind.Snapshot));
        await FailsAsync("vault.unreachable", backend.LoadAsync(files[VaultFileKind.Pack], default));
    }

    [Theory]
    [InlineData("sftp:host:vault", "openssh-client")]
    [InlineData("rclone:remote:vault", "package rclone")]
    public async Task A_missing_program_is_named_with_its_package(string location, string package)
    {
        using var empty = new TempDirectory();
        var programs = new ProgramOptions { SftpCommand = [empty["ssh"]], RcloneProgram = [empty["rclone"]] };
        await using var backend = VaultBackends.Open(VaultUrl.Parse(location), new() { Programs = programs });

        var error = await FailsAsync("vault.program-missing", backend.LoadAsync(VaultFile.Config, default));

        Assert.Contains(package, error.Hint, StringComparison.Ordinal);
    }

    internal static Task<List<VaultFileEntry>> ListAsync(IVaultBackend backend, VaultFileKind kind) =>
        backend.ListAsync(kind, default).ToListAsync().AsTask();

    internal static async Task<HoldfastException> FailsAsync(string code, Task operation)
    {
        var error = await Assert.ThrowsAsync<HoldfastException>(() => operation);
        Assert.True(error.Code == code, $"{error.Code}: {error.Message}");
        return error;
    }
}
