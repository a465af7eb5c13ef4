using System.Security.Cryptography;

namespace Holdfast.Cli.Tests.Files;

/// <summary>An existing file keeps its content until the new one is whole, or known to be in the vault.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ReplacementTests : FileCommandTest
{
    private readonly byte[] _saved = RandomNumberGenerator.GetBytes(9 << 20); // A chunk has at most 8 MiB.
    private readonly byte[] _present = RandomNumberGenerator.GetBytes(10 << 20);

    private string Large => Scratch["data/large"];

    [Theory]
    [InlineData("plain")]
    [InlineData("hard link")]
    [InlineData("symlink")]
    [InlineData("open for writing")]
    public async Task A_damaged_vault_leaves_the_present_file_as_it_was(string kind)
    {
        await SaveAndChangeAsync("backup", Data);
        DamageLargestPack();
        if (kind == "hard link")
            Scratch.Run("ln", Large, Scratch["link"]);
        if (kind == "symlink")
        {
            File.Move(Large, Scratch["elsewhere"]);
            File.CreateSymbolicLink(Large, Scratch["elsewhere"]);
        }

        using (
            kind == "open for writing" ? File.Open(Large, FileMode.Append, FileAccess.Write, FileShare.ReadWrite) : null
        )
            await FailsAsync("restore.incomplete", "restore", $"latest:{Data}", "--target", Data);

        Assert.True(_present.SequenceEqual(File.ReadAllBytes(Large)));
        Assert.Equal(["a", "large"], FilesIn("data"));
    }

    [Theory]
    [InlineData("image")]
    [InlineData("dump")]
    public async Task A_damaged_vault_leaves_the_target_of_an_image_or_a_dump_as_it_was(string kind)
    {
        await SaveAndChangeAsync(kind == "image" ? ["backup", "--image", Large] : ["backup", Data]);
        DamageLargestPack();

        var ran = await Scratch.RunAsync([
            .. kind == "image" ? ["restore", "latest"] : (string[])["dump", "latest", Large],
            "--target",
            Large,
        ]);

        Assert.Equal(4, ran.Exit);
        Assert.True(_present.SequenceEqual(File.ReadAllBytes(Large)));
    }

    [Fact]
    public async Task Only_the_parts_that_differ_are_fetched_and_a_reader_keeps_the_former_content()
    {
        byte[] saved = [.. _saved, .. new byte[3 << 20], .. _present];
        await File.WriteAllBytesAsync(Large, saved);
        await SucceedsAsync("backup", Data);
        byte[] changed = [(byte)~saved[0], .. saved[1..], .. "more"u8];
        await File.WriteAllBytesAsync(Large, changed);
        using var reader = File.OpenRead(Large);

        var ran = await SucceedsAsync("restore", $"latest:{Data}", "--target", Data, "--verify", "--json");

        Assert.True(saved.SequenceEqual(File.ReadAllBytes(Large)));
        Assert.InRange(
            System.Text.Json.JsonElement.Parse(ran.Lines[^1]).GetProperty("bytes_written").GetInt64(),
            1,
            8 << 20
        );
        Assert.Equal(changed[0], reader.ReadByte());
        Assert.Equal(["a", "large"], FilesIn("data"));
    }

    [Fact]
    public async Task A_program_that_has_the_file_open_still_writes_to_it()
    {
        await SucceedsAsync("backup", Data);
        Scratch.Write("data/a", "two");

        await ShellAsync("""exec 3>>data/a; holdfast restore "latest:$PWD/data" --target data; printf ' more' >&3""");

        Assert.Equal("one more", File.ReadAllText($"{Data}/a"));
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public Task Both_ends_of_a_bind_mount_get_the_restored_content() =>
        InMountNamespaceAsync(
            """
            echo one >data/b; holdfast backup "$PWD/data"; echo two | tee data/a data/b host >guest
            mount --bind data/a guest; mount --bind host data/b
            holdfast restore "latest:$PWD/data" --target data
            test "$(cat guest)$(cat host)" = oneone
            test "$(ls -A data | xargs)" = 'a b'
            """
        );

    [RootFact]
    [Tier(Tier.Integration)]
    public Task A_file_that_does_not_fit_twice_is_written_in_place_only_from_an_intact_vault() =>
        InMountNamespaceAsync(
            """
            mount -t tmpfs -o size=16m small data; head -c 10M /dev/urandom | tee saved >data/large
            holdfast backup "$PWD/data"; head -c 10M /dev/urandom | tee present >data/large
            pack=$(ls -S vault/data/*/* | sed -n 1p); cp -p "$pack" intact
            dd if=/dev/zero of="$pack" bs=1 count=64 seek=$(($(stat -c %s "$pack") / 2)) conv=notrunc
            if holdfast restore "latest:$PWD/data" --target data; then exit 1; fi
            cmp present data/large; cp -p intact "$pack"
            holdfast restore "latest:$PWD/data" --target data
            cmp saved data/large; test "$(ls -A data)" = large
            """
        );

    [Fact]
    public async Task Nothing_is_deleted_if_the_vault_cannot_deliver_a_file()
    {
        await SaveAndChangeAsync("backup", Data);
        DamageLargestPack();
        File.Move(Large, $"{Large}.renamed");
        var inside = Scratch.Write("data/large/inside", "precious");

        await FailsAsync("restore.incomplete", "restore", $"latest:{Data}", "--target", Data, "--delete");

        Assert.True(File.Exists($"{Large}.renamed") && File.Exists(inside));
    }

    [Fact]
    public async Task A_repaired_snapshot_replaces_no_file()
    {
        await SaveAndChangeAsync("backup", Data);
        File.Delete(Directory.GetFiles(Scratch["vault/data"], "*", SearchOption.AllDirectories).MaxBy(LengthOf)!);
        await Scratch.RunAsync("vault", "repair", "index", "--apply");
        await Scratch.RunAsync("vault", "repair", "snapshots", "--apply", "--forget");
        string[] restore = ["restore", $"latest:{Data}", "--target", Data];

        await FailsAsync("restore.repaired-overwrite", restore);
        await FailsAsync("restore.repaired-overwrite", [.. restore, "--overwrite", "never", "--delete"]);
        await FailsAsync("restore.repaired-overwrite", "dump", "latest", Large, "--target", Large);
        await FailsAsync("restore.snapshot-repaired", [.. restore, "--overwrite", "never"]);

        Assert.True(_present.SequenceEqual(File.ReadAllBytes(Large)));

        static long LengthOf(string path) => new FileInfo(path).Length;
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public Task On_a_small_disk_deletions_make_room_and_a_file_that_cannot_grow_stays() =>
        InMountNamespaceAsync(
            """
            mount -t tmpfs -o size=16m small data; head -c 10M /dev/urandom | tee saved >data/large
            holdfast backup "$PWD/data"; mv data/large data/large.locked
            holdfast restore "latest:$PWD/data" --target data --delete
            cmp saved data/large; test "$(ls -A data)" = large
            head -c 7M /dev/urandom | tee present >data/large; head -c 8M /dev/zero >data/other
            if holdfast restore "latest:$PWD/data" --target data; then exit 1; fi
            cmp present data/large
            """
        );

    [RootFact]
    [Tier(Tier.Integration)]
    public Task The_trash_of_a_vault_on_a_full_disk_is_filled_and_emptied() =>
        InMountNamespaceAsync(
            """
            mv vault empty; mkdir vault; mount -t tmpfs -o size=24m small vault; cp -a empty/. vault
            for round in 1 2 3; do head -c 4M /dev/urandom >data/large; holdfast backup "$PWD/data"; done
            fill() { cat /dev/zero >>vault/fill || true; }
            fill; holdfast vault forget --keep-last 1 --delay 7d --prune
            fill; holdfast vault empty-trash --dry-run; holdfast vault empty-trash
            test "$(df --output=avail vault | tail -n 1)" -gt 6000; holdfast vault check --read-data
            """
        );

    [RootFact, Slow]
    [Tier(Tier.Integration)]
    public Task On_FUSE_each_file_and_directory_is_synced() =>
        InMountNamespaceAsync(
            """
            mkdir data/sub disk fuse; echo two >data/sub/b; holdfast backup "$PWD/data"
            bindfs -d disk fuse >calls 2>&1 &
            until mountpoint -q fuse; do kill -0 $!; sleep 0.1; done
            holdfast restore "latest:$PWD/data" --target fuse; umount fuse; wait
            test "$(grep -c 'opcode: FSYNC ' calls)" = 2; grep 'opcode: FSYNCDIR' calls
            """
        );

    private async Task InMountNamespaceAsync(string script) =>
        await ShellAsync($"unshare --mount --propagation private bash -ex {Scratch.Write("script", script)}");

    private async Task SaveAndChangeAsync(params string[] backup)
    {
        await File.WriteAllBytesAsync(Large, _saved);
        await SucceedsAsync(backup);
        await File.WriteAllBytesAsync(Large, _present);
    }

    private void DamageLargestPack()
    {
        var pack = new DirectoryInfo(Scratch["vault/data"])
            .GetFiles("*", SearchOption.AllDirectories)
            .MaxBy(one => one.Length)!;
        pack.UnixFileMode |= UnixFileMode.UserWrite;
        using var file = pack.OpenWrite();
        file.Position = pack.Length / 2;
        file.Write(new byte[64]);
    }
}
