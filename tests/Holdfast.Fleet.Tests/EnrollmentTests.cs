using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class EnrollmentTests : FleetServerTest
{
    [Fact]
    public async Task A_token_pins_the_CA_and_enrolls_one_machine_which_may_repeat_its_request()
    {
        var (token, first, second) = (await TokenAsync(), NewMachine(), NewMachine());
        using var authority = X509Certificate2.CreateFromPem(await first.Http.GetStringAsync("/v1/ca"));

        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(authority.RawData)), token.Split(',')[2]);
        Assert.Equal(HttpStatusCode.OK, await first.EnrollAsync(token));
        await RestartAsync();
        Assert.Equal(HttpStatusCode.Forbidden, await second.EnrollAsync(token));
        Assert.Equal(HttpStatusCode.OK, await first.EnrollAsync(token));
        Assert.Equal(HttpStatusCode.Unauthorized, (await second.PostAsync("/v1/poll", second.Claims)).Status);
    }

    [Fact]
    public async Task An_expired_token_is_refused()
    {
        var token = await TokenAsync();
        Advance(days: 1);

        Assert.Equal(HttpStatusCode.Forbidden, await NewMachine().EnrollAsync(token));
        Assert.Equal(["The enrollment token has expired."], (await StatusAsync()).Errors);
    }

    [Fact]
    public async Task A_replacement_needs_confirmation_takes_over_the_vault_and_locks_the_old_machine_out()
    {
        var (old, replacement) = (await EnrollAsync(), NewMachine());

        await RefusedAsync("fleet.machine-exists", () => TokenAsync());
        await replacement.EnrollAsync(await TokenAsync(replace: true));

        Assert.Equal(old.Password, replacement.Password);
        Assert.Equal(HttpStatusCode.Unauthorized, await old.SendAsync(HttpMethod.Get, "config"));
        Assert.Equal(HttpStatusCode.OK, await replacement.SendAsync(HttpMethod.Get, "config"));
    }

    [Fact]
    public async Task Only_a_revoked_machine_is_deleted_and_its_token_no_longer_works()
    {
        var (token, machine) = (await TokenAsync(), NewMachine());
        await machine.EnrollAsync(token);

        await RefusedAsync("fleet.not-revoked", () => Admin.CallAsync(FleetApi.Delete.At("pc"), default));
        await Admin.CallAsync(FleetApi.Revoke.At("pc"), default);
        Assert.Equal(HttpStatusCode.Forbidden, await machine.EnrollAsync(token));
        Assert.True(Directory.Exists(machine.VaultDirectory));
        await Admin.CallAsync(FleetApi.Delete.At("pc"), default);

        Assert.False(Directory.Exists(machine.VaultDirectory));
        Assert.Empty((await Admin.CallAsync(FleetApi.Get, default)).Machines);
    }

    [Fact]
    public async Task A_directory_in_use_of_another_secret_or_of_a_newer_release_is_refused()
    {
        await EnrollAsync();
        await RefusedAsync("fleet.cannot-start", () =>
            FleetServer.StartAsync(Options with { Listen = [new(IPAddress.Loopback, 0)] }, Secret, default)
        );
        await StopAsync();

        await RefusedAsync("fleet.wrong-secret", () => FleetServer.StartAsync(Options, Secret + "0", default));
        await File.WriteAllTextAsync(Folder["data/server.json"], """{"format":2}""");
        await RefusedAsync("fleet.record-too-new", RestartAsync);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task After_a_rotation_the_old_secret_opens_nothing_and_machines_need_no_change(bool isInterrupted)
    {
        var (machine, next) = (await EnrollAsync(), new string('n', 64));
        var snapshot = await machine.UploadSnapshotAsync("data");
        var copy = await File.ReadAllBytesAsync(Folder["data/key-copy.json"]);

        Server.Services.Keys.Rotate(next);
        Secrets = $"{Secret},{next},{new string('u', 64)}";
        if (isInterrupted)
        {
            await File.WriteAllBytesAsync(Folder["data/key-copy.json"], copy);
            await RestartAsync();
        }

        await StopAsync();
        await RefusedAsync("fleet.wrong-secret", () => FleetServer.StartAsync(Options, Secret, default));
        await RestartAsync();
        await machine.UploadSnapshotAsync("more");
        Assert.Equal("data"u8.ToArray(), await DownloadAsync(snapshot, "/file"));
    }

    [Fact]
    public async Task The_CA_is_replaced_only_when_every_machine_has_confirmed_the_new_one()
    {
        var machine = await EnrollAsync();
        await Admin.CallAsync(FleetApi.ReplaceAuthority, default);
        var hash = Assert.Single((await machine.PollAsync())["ca-sha256"]);
        var both = await machine.Http.GetStringAsync("/v1/ca");

        Server.Maintenance.Housekeep();
        Assert.Equal(["pc"], (await Admin.CallAsync(FleetApi.Get, default)).Server!.AwaitingAuthority!);
        machine.Claims += $"ca-sha256 {hash}\n";
        await machine.PollAsync();
        Server.Maintenance.Housekeep();
        await RestartAsync();

        await Assert.ThrowsAsync<HttpRequestException>(machine.PollAsync);
        using var updated = new TestMachine("pc", Server.Url, both, "", Folder);
        Assert.EndsWith("-----\n" + await updated.Http.GetStringAsync("/v1/ca"), both, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_port_for_machines_does_not_serve_the_admin_API() =>
        Assert.Equal(HttpStatusCode.NotFound, await (await EnrollAsync()).SendAsync(HttpMethod.Get, "/v1/fleet"));
}
