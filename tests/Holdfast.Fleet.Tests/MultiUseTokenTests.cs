using System.Net;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class MultiUseTokenTests : FleetServerTest
{
    [Fact]
    public async Task A_token_admits_its_count_with_its_labels_and_replaces_nobody()
    {
        var existing = await EnrollAsync();
        var token = await CreateAsync(count: 3);

        var results = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => NewMachine().EnrollAsync(token)));
        await RestartAsync();

        Assert.Equal(3, results.Count(status => status == HttpStatusCode.OK));
        Assert.Equal(HttpStatusCode.Forbidden, await NewMachine().EnrollAsync(token));
        Assert.Equal(["laptops"], (await StatusAsync("pc-4")).Settings.Labels!);
        Assert.Null((await StatusAsync()).Settings.Labels);
        await existing.PollAsync();
        await RefusedAsync("fleet.token-exists", () => CreateAsync(count: 1));
        await RefusedAsync("fleet.invalid", () => CreateAsync(count: 0));
    }

    [Theory]
    [InlineData("Anna_PC.corp.example", "anna-pc")]
    [InlineData("../é", "machine")]
    public async Task Only_the_same_computer_can_repeat_its_enrollment(string hostname, string name)
    {
        var (token, machine) = (await CreateAsync(count: 1), NewMachine(name));
        machine.Claims = $"hostname {hostname}\nos linux\nclient restic\n";

        Assert.Equal(HttpStatusCode.OK, await machine.EnrollAsync(token));
        Assert.Equal(HttpStatusCode.OK, await machine.EnrollAsync(token));
        await machine.PollAsync();
        machine.Claims += "machine-id other\n";
        Assert.Equal(HttpStatusCode.Conflict, await machine.EnrollAsync(token));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_token_admits_machines_and_delays_a_new_CA_until_it_is_revoked_or_expires(bool isRevoked)
    {
        var token = await CreateAsync(count: 5);
        Assert.Equal(["token office"], Server.Services.Enrollment.AwaitingAuthority());

        if (isRevoked)
            await Admin.CallAsync(FleetApi.RevokeToken.At("office"), default);
        else
            Advance(days: 1);

        Assert.Equal(HttpStatusCode.Forbidden, await NewMachine().EnrollAsync(token));
        Assert.Empty(Server.Services.Enrollment.AwaitingAuthority());
    }

    private async Task<string> CreateAsync(int count)
    {
        var request = new FleetEnrollmentRequest("office", Settings: new(["laptops"]), Count: count);
        return (await Admin.CallAsync(FleetApi.CreateEnrollment, request, default)).Token;
    }
}
