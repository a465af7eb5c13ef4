using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Vault.Locks;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class VaultAccessTests : FleetServerTest
{
    [Fact]
    public async Task Restic_backs_up_and_restores_and_the_server_records_the_backup()
    {
        await PutJobsAsync(Job());
        var machine = await EnrollAsync();
        var source = Folder.CreateSubdirectory("source").FullName;
        await File.WriteAllTextAsync($"{source}/report", "quarterly figures");

        var run = await machine.StartRunAsync();
        await machine.ReportAsync(run, 0, (await machine.ResticAsync("backup", "--json", source)).Succeeded());
        (await machine.ResticAsync("restore", "latest", "--target", Folder["restored"])).Succeeded();

        var job = Assert.Single((await StatusAsync()).Jobs);
        Assert.Equal((FleetRunState.Completed, true, Now), (job.LastRun!.State, job.RpoMet, job.LastBackup));
        Assert.Equal("quarterly figures", await File.ReadAllTextAsync($"{Folder["restored"]}{source}/report"));
        Assert.Equal("quarterly figures"u8.ToArray(), await DownloadAsync("latest", $"{source}/report"));
        Assert.Empty(Directory.GetFiles($"{machine.VaultDirectory}/locks"));
    }

    [Fact]
    public async Task A_machine_deletes_nothing_adds_no_key_and_reaches_no_other_vault()
    {
        var (machine, other) = (await EnrollAsync(), await EnrollAsync("other"));
        await machine.UploadSnapshotAsync("data");
        var files = Directory.GetFiles(machine.VaultDirectory, "*", SearchOption.AllDirectories);

        foreach (var names in files.Select(file => Path.GetRelativePath(machine.VaultDirectory, file).Split('/')))
        {
            var file = string.Join('/', new[] { names[0], names[^1] }.Distinct());
            Assert.Equal(HttpStatusCode.Forbidden, await machine.SendAsync(HttpMethod.Delete, file));
            Assert.Equal(HttpStatusCode.Forbidden, await other.SendAsync(HttpMethod.Get, $"/vaults/pc/{file}"));
        }

        Assert.Equal(HttpStatusCode.Forbidden, await machine.UploadAsync("keys", [1]));
        Assert.Equal(HttpStatusCode.Forbidden, await machine.SendAsync(HttpMethod.Post, "config", [1]));
        Assert.Equal(HttpStatusCode.NotFound, await machine.UploadAsync("nested/data", [1]));
        Assert.NotEqual(machine.Password, other.Password);
        Assert.Equal(files, Directory.GetFiles(machine.VaultDirectory, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_machine_deletes_only_the_locks_that_it_uploaded_even_after_a_restart()
    {
        var machine = await EnrollAsync();
        await using (var vault = await machine.OpenAsync(onDisk: true))
            await SnapshotPins.EnsureAsync(vault, new("pin", "recovery", Now, []), default);
        var pin = await File.ReadAllBytesAsync(Assert.Single(Directory.GetFiles($"{machine.VaultDirectory}/locks")));

        Assert.Equal(HttpStatusCode.OK, await machine.UploadAsync("locks", [1]));
        Assert.Equal(HttpStatusCode.Forbidden, await machine.UploadAsync("locks", pin));
        await RestartAsync();

        Assert.Equal(
            HttpStatusCode.Forbidden,
            await machine.SendAsync(HttpMethod.Delete, $"locks/{TestMachine.NameOf(pin)}")
        );
        Assert.Equal(HttpStatusCode.OK, await machine.SendAsync(HttpMethod.Delete, $"locks/{TestMachine.NameOf([1])}"));
        Assert.EndsWith(
            TestMachine.NameOf(pin),
            Assert.Single(Directory.GetFiles($"{machine.VaultDirectory}/locks")),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_revocation_aborts_an_open_upload()
    {
        var machine = await EnrollAsync();
        var (pack, body) = (RandomNumberGenerator.GetBytes(400_000), new Pipe(new(pauseWriterThreshold: 0)));
        var name = TestMachine.NameOf(pack);
        var directory = $"{machine.VaultDirectory}/data/{name[..2]}";
        using var content = new StreamContent(body.Reader.AsStream()) { Headers = { ContentLength = pack.Length } };
        var upload = machine.Http.PostAsync($"/vaults/pc/data/{name}", content);
        await body.Writer.WriteAsync(pack.AsMemory(0, 200_000));
        Assert.True(SpinWait.SpinUntil(() => Directory.GetFiles(directory).Length > 0, TimeSpan.FromSeconds(30)));

        await Admin.CallAsync(FleetApi.Revoke.At("pc"), default);
        await body.Writer.WriteAsync(pack.AsMemory(200_000));
        await body.Writer.CompleteAsync();

        await Assert.ThrowsAsync<HttpRequestException>(() => upload);
        Assert.False(File.Exists($"{directory}/{name}"));
        Assert.Equal(HttpStatusCode.Unauthorized, await machine.SendAsync(HttpMethod.Get, "config"));
    }

    [Fact]
    public async Task The_quota_survives_a_restart_and_leaves_room_for_a_lock()
    {
        var machine = await EnrollAsync();
        Assert.Equal(HttpStatusCode.OK, await machine.UploadAsync("data", new byte[2_000_000]));
        await Admin.CallAsync(FleetApi.PutMachine.At("pc"), new(QuotaBytes: 1 << 20), default);
        await File.WriteAllBytesAsync(
            $"{machine.VaultDirectory}/index/{TestMachine.NameOf([2])}-tmp-1",
            new byte[9000]
        );
        await RestartAsync();

        Assert.Equal(HttpStatusCode.InsufficientStorage, await machine.UploadAsync("data", [1]));
        Assert.Equal(HttpStatusCode.OK, await machine.UploadAsync("locks", [1]));
        var status = await StatusAsync();
        Assert.Equal(["The vault has reached its quota."], status.Errors);
        Assert.InRange(status.VaultBytes, 2_000_000, 2_002_000);
    }

    [Fact]
    public async Task What_a_machine_sends_is_limited_in_size_and_rate()
    {
        var machine = await EnrollAsync();

        const HttpStatusCode TooLarge = HttpStatusCode.RequestEntityTooLarge;
        Assert.Equal(TooLarge, await machine.UploadAsync("locks", new byte[4097]));
        Assert.Equal(TooLarge, await machine.UploadAsync("snapshots", new byte[(1 << 20) + 1]));
        Assert.Equal(TooLarge, await machine.SendAsync(HttpMethod.Post, "/v1/poll", new byte[(64 << 10) + 1]));
        Assert.Equal(
            TooLarge,
            await machine.SendAsync(HttpMethod.Post, "/v1/runs/a/result?exit=0", new byte[(256 << 10) + 1])
        );
        Assert.Equal(
            100,
            await CountAcceptedAsync(number => machine.UploadAsync("snapshots", BitConverter.GetBytes(number)))
        );
        Assert.Equal(
            100,
            await CountAcceptedAsync(number => machine.UploadAsync("locks", BitConverter.GetBytes(number)))
        );
        Assert.Equal(
            300,
            await CountAcceptedAsync(async _ => (await machine.PostAsync("/v1/poll", machine.Claims)).Status)
        );
    }

    private async Task<int> CountAcceptedAsync(Func<int, Task<HttpStatusCode>> send)
    {
        Advance(days: 1);
        var count = 0;
        while (count < 400 && await send(count) != HttpStatusCode.TooManyRequests)
            count++;
        return count;
    }
}
