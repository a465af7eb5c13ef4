using System.Net;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Serving;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Tests;

/// <summary>A fleet server whose job copies to a vault server on loopback.</summary>
public abstract class OffsiteTest : FleetServerTest
{
    protected const string Copies = "offsite/site/fleet/pc";

    protected static ScryptParameters Cheap { get; } = new(1024, 8, 1);

    protected string Password { get; set; } = "first";

    protected async Task<VaultServer> StartAsync(bool isAppendOnly = false)
    {
        var directory = Folder.CreateSubdirectory("offsite").FullName;
        await CreateAsync();
        await File.WriteAllTextAsync(Folder["users"], VaultUsers.Line("site", "login"));
        var server = await VaultServer.StartAsync(
            new()
            {
                Listen = [new(IPAddress.Loopback, 0)],
                DataDirectory = directory,
                UsersFile = Folder["users"],
                AppendOnly = isAppendOnly,
            },
            default
        );
        await DeclareAsync(server);
        return server;
    }

    protected async Task CreateAsync()
    {
        using var password = new VaultPassword(Password);
        var backend = new DirectoryBackend(Folder["offsite/site"]);
        await using var vault = await VaultRepository.InitAsync(
            backend,
            password,
            new() { KeyDerivation = Cheap },
            default
        );
    }

    /// <summary>Copies to the vault's directory instead, which is faster.</summary>
    protected async Task<FleetJob> DeclareDirectoryAsync()
    {
        Folder.CreateSubdirectory("offsite");
        await CreateAsync();
        var reference = SealedPassword.NewReference();
        var job = Job() with { Copies = [new(Folder["offsite/site"], reference)] };
        await PutJobsAsync(job);
        Server.Services.Jobs.Accept(new([], new Dictionary<string, VaultLogin> { [reference] = new("", Password) }));
        return job;
    }

    protected async Task DeclareAsync(VaultServer server)
    {
        var (location, reference) = ($"rest:{server.Addresses[0]}site/", SealedPassword.NewReference());
        await PutJobsAsync(Job("every 1d", ("daily", "1")) with { Copies = [new(location, reference)] });
        Dictionary<string, VaultLogin> logins = new()
        {
            [location] = new("site", "login"),
            [reference] = new("", Password),
        };
        Server.Services.Jobs.Accept(new([], logins));
        Advance(days: 0.01);
    }

    internal async Task<List<string>> BackUpAsync(TestMachine machine, int days)
    {
        List<string> snapshots = [];
        for (var day = 0; day < days; day++)
        {
            snapshots.Add(await machine.BackUpAsync($"day {day}"));
            Advance(days: 1);
        }

        await Server.Maintenance.CopyAsync(default);
        Assert.Empty((await StatusAsync()).Errors);
        return snapshots;
    }

    protected async Task<VaultRepository> OpenAsync(string directory)
    {
        using var password = new VaultPassword(Password);
        return await VaultRepository.OpenAsync(new DirectoryBackend(Folder[directory]), password, default);
    }

    protected async Task<List<string>> CopiedAsync()
    {
        await using var vault = await OpenAsync(Copies);
        return [.. (await SnapshotFiles.ListAsync(vault, null, default)).Select(copy => copy.LastingId)];
    }

    protected string[] Packs() => Directory.GetFiles(Folder[$"{Copies}/data"], "*", SearchOption.AllDirectories);
}
