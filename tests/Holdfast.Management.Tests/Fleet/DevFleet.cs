using System.Diagnostics;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Fleet;

/// <summary>A fleet server of a development cluster, and real Holdfast machines in a temporary directory.</summary>
internal sealed class DevFleet(DevService dev) : IAsyncDisposable
{
    public const string Role = "fleet";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("holdfast-fleet-");

    public int Port { get; } = TestPorts.Reserve();

    public string Url => $"https://127.0.0.1:{Port}";

    public string ServerPath => _directory.CreateSubdirectory("server").FullName;

    public string PathOf(string name) => Path.Join(_directory.FullName, name);

    public string WriteFile(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), text);
        return PathOf(name);
    }

    public async Task StartAsync()
    {
        var server = $"{{ type: fleet-server, path: {ServerPath}, address: 127.0.0.1, port: {Port} }}";
        var node = (await dev.Admin.GetAsync("cluster")).GetProperty("answeredBy").GetString();
        await dev.RunAsync(
            0,
            ["apply", "-f", "-"],
            $"roles: {{ {Role}: {{ possible-owners: [{node}], resources: {{ server: {server} }} }} }}"
        );
        await dev.RunAsync(0, ["role", "start", Role, "--wait"]);
        await Wait.AssertAsync(() => dev.RunAsync(0, ["fleet", "list"]));
    }

    /// <summary>Runs a command of the product on a machine.</summary>
    public async Task<ProcessResult> OnAsync(string machine, params string[] arguments)
    {
        var start = new ProcessStartInfo(Path.Join(DevService.Root(), "dist", "holdfast"), arguments);
        start.Environment["HOLDFAST_FLEET"] = PathOf(machine);
        return await TestProcess.RunAsync(start);
    }

    public async Task SucceedsOnAsync(string machine, params string[] arguments)
    {
        var result = await OnAsync(machine, arguments);
        Assert.True(result.ExitCode == 0, result.Output + result.Errors);
    }

    public async ValueTask DisposeAsync()
    {
        (await dev.Admin.SendAsync(HttpMethod.Delete, $"roles/{Role}")).Dispose();
        await Wait.AssertAsync(async () =>
            Assert.DoesNotContain((await dev.Admin.GetAsync("roles")).EnumerateArray(), role =>
                role.GetProperty("name").ValueEquals(Role)
            )
        );
        _directory.Delete(recursive: true);
    }
}
