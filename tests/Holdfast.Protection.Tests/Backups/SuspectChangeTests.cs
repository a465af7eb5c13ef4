using System.IO.Compression;
using System.Security.Cryptography;
using Holdfast.Model.Retention;
using Holdfast.Protection.FileBackups;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Tests.Backups;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class SuspectChangeTests : IAsyncLifetime, IDisposable
{
    private const int Files = 30;

    private readonly TempDirectory _scratch = new();
    private readonly Random _random = new(1);
    private VaultRepository _vault = null!;

    private string Data => _scratch["data"];

    public async Task InitializeAsync()
    {
        using var password = new VaultPassword("secret");
        var options = new VaultInitOptions { KeyDerivation = new(1024, 8, 1) };
        _vault = await VaultRepository.InitAsync(new DirectoryBackend(_scratch["vault"]), password, options, default);
        Directory.CreateDirectory(Data);
    }

    public Task DisposeAsync() => _vault.DisposeAsync().AsTask();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("text", "", false)]
    [InlineData("text", ".locked", false)]
    [InlineData("text", "", true)]
    [InlineData("photos", ".locked", false)]
    public async Task An_encryption_is_found_and_names_the_snapshot_before_it(string kind, string suffix, bool isFull)
    {
        Write("file", kind == "text" ? Text : Noise);
        await BackUpAsync();
        var good = await BackUpAsync();

        foreach (var file in Directory.GetFiles(Data).Take(Files * 2 / 3))
        {
            var encrypted = Noise();
            File.Delete(file);
            await File.WriteAllBytesAsync(file + suffix, encrypted);
        }

        Assert.Equal(good.ShortId, (await BackUpAsync(isFull)).Facts.Suspicion?.LastGood);
    }

    [Theory]
    [InlineData("package upgrade")]
    [InlineData("branch switch")]
    [InlineData("photo import")]
    [InlineData("photo import in a full backup")]
    [InlineData("log rotation")]
    [InlineData("moved photos")]
    public async Task An_ordinary_change_is_not_suspect(string change)
    {
        Write("file", change == "moved photos" ? Noise : Text);
        await BackUpAsync();
        await BackUpAsync();

        var programs = new Queue<string>(
            Directory.GetFiles(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "*.dll").Order().Take(Files)
        );
        if (change == "package upgrade")
            Write("file", () => File.ReadAllBytes(programs.Dequeue()));
        else if (change == "branch switch")
            Write("file", Text);
        else if (change.StartsWith("photo import", StringComparison.Ordinal))
            Write("photo", () => Noise(500_000));
        else
            Rotate(compresses: change == "log rotation");

        Assert.Null((await BackUpAsync(change.EndsWith("full backup", StringComparison.Ordinal))).Facts.Suspicion);
    }

    [Fact]
    public async Task The_first_rotation_of_idle_logs_is_not_suspect()
    {
        Write("log", () => [.. Text().Take(3000), .. new byte[30_000]]);
        await BackUpAsync();

        foreach (var file in Directory.GetFiles(Data))
        {
            await File.WriteAllBytesAsync($"{file}.1.gz", Noise(5000));
            await File.WriteAllBytesAsync(file, []);
        }

        Assert.Null((await BackUpAsync()).Facts.Suspicion);
    }

    [Fact]
    public async Task Compressed_dumps_that_are_replaced_every_night_are_not_suspect()
    {
        for (var night = 0; night < 4; night++)
        {
            Write("table", () => Compress(Text()));
            Assert.Null((await BackUpAsync()).Facts.Suspicion);
        }
    }

    [Fact]
    public async Task Retention_keeps_the_state_before_each_change_until_that_change_is_accepted()
    {
        Write("file", Text);
        await BackUpAsync();
        var good = await BackUpAsync();
        Write("file", Noise);
        await BackUpAsync();
        var suspect = await BackUpAsync();
        Assert.Equal([suspect.Id, good.Id], await KeepLastAsync());

        var accepted = await BackUpAsync(accepts: true);
        Assert.Equal([accepted.Id], await KeepLastAsync());

        Write("file", Noise);
        var again = await BackUpAsync();
        Assert.Equal([again.Id, accepted.Id], await KeepLastAsync());
    }

    private static byte[] Compress(byte[] content)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
            gzip.Write(content);
        return packed.ToArray();
    }

    private static byte[] Noise() => Noise(20_000);

    private static byte[] Noise(int length) => RandomNumberGenerator.GetBytes(length);

    private byte[] Text() =>
        System.Text.Encoding.ASCII.GetBytes(
            string.Concat(Enumerable.Range(0, 1000).Select(_ => $"order {_random.Next()} sent\n"))
        );

    private void Write(string name, Func<byte[]> content)
    {
        for (var number = 0; number < Files; number++)
        {
            File.Delete(Path.Join(Data, $"{name}{number}"));
            File.WriteAllBytes(Path.Join(Data, $"{name}{number}"), content());
        }
    }

    private void Rotate(bool compresses)
    {
        foreach (var file in Directory.GetFiles(Data))
        {
            File.Move(file, $"{file}.1");
            if (!compresses)
                continue;
            File.WriteAllBytes($"{file}.1.gz", Compress(File.ReadAllBytes($"{file}.1")));
            File.Delete($"{file}.1");
            File.WriteAllBytes(file, Text());
        }
    }

    private async Task<Snapshot> BackUpAsync(bool isFull = false, bool accepts = false)
    {
        var request = new FileBackupRequest
        {
            Trees = new() { Sources = [new(Data)] },
            Host = "a",
            Force = isFull,
            DetectsSuspectChange = true,
            AcceptsChange = accepts,
        };
        return (await new FileBackup(_vault, TimeProvider.System).RunAsync(request, default)).Snapshot;
    }

    private async Task<string[]> KeepLastAsync()
    {
        var points = (await SnapshotFiles.ListAsync(_vault, null, default)).Select(snapshot => snapshot.ToPoint());
        var decisions = KeepPlanner.Decide(points, new() { Last = 1 }, DateTimeOffset.MaxValue);
        return [.. decisions.Where(one => one.Keep).Select(one => one.Point.Id)];
    }
}
